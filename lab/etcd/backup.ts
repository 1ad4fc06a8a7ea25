import { statSync } from "node:fs";
import { join } from "node:path";
import type { Facts } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import {
  type EtcdHost,
  etcdScript,
  etcdStream,
  factsUntil,
  quorumIn,
} from "../hosts/etcd/script.ts";
import type { ScriptOutput } from "../hosts/stream.ts";
import { backupName } from "./backupFolder.ts";
import { type OperatedCluster, type Progress, withShownBytes } from "./cluster.ts";
import { formatKeyCounts, listedKeys } from "./keys.ts";
import { DATA, type Manifest, SNAPSHOT } from "./manifest.ts";
import { copyProblem, indexesIn } from "./verifyCopy.ts";
import { type Draft, type KeptKeys, type Part, writeBackup } from "./writeBackup.ts";

const script = new URL("backup.sh", import.meta.url);

interface BackupOptions {
  /** By default, a new file in the cluster's folder of backups. */
  readonly file?: string | undefined;
  /** The name of the etcd member to copy. By default, the most up-to-date member is copied. */
  readonly from?: string | undefined;
}

export interface SavedBackup {
  readonly file: string;
  readonly bytes: number;
  readonly manifest: Manifest;
  /** True if the copied member had a quorum. Otherwise the copy may lack the latest writes. */
  readonly hadQuorum: boolean;
}

interface Source {
  readonly host: EtcdHost;
  /** Undefined if the member's host cannot tell. */
  readonly hasQuorum: boolean | undefined;
  readonly isLeader: boolean;
  readonly raftIndex: number;
  readonly bytes: number;
}

/** Copies a cluster's data into a file. Throws, and writes nothing, unless the copy is verified. */
export async function saveBackup(
  cluster: OperatedCluster,
  progress: Progress,
  options: BackupOptions = {},
): Promise<SavedBackup> {
  const began = new Date();
  const file = options.file ?? join(cluster.backupsFolder, backupName(began));
  const { source, manifest } = await writeBackup(file, async (draft) => {
    const chosen = await chooseSource(cluster, options.from);
    const { host, hasQuorum, bytes } = chosen;
    progress.report(
      `copying the data of ${host.name}, and starting a scratch member from the copy`,
    );
    const call = { script, verb: "backup", variables: { QUORUM: hasQuorum ? "yes" : "no" }, bytes };
    const receive = (output: ScriptOutput) => receiveCopy(output, cluster, chosen, draft, progress);
    return { source: chosen, manifest: await etcdStream(host, call, receive) };
  });

  const counts = formatKeyCounts(manifest.keys);
  const hadQuorum = source.hasQuorum === true;
  progress.report(`the scratch member holds ${counts}${hadQuorum ? ", as the cluster does" : ""}`);
  const doubt = source.hasQuorum === false ? "etcd has no quorum" : "etcd's quorum is unknown";
  if (!hadQuorum)
    progress.report(
      `${doubt}, so this copy may be behind: ` +
        `it lacks writes that ${manifest.source} has not confirmed`,
    );
  const bytes = statSync(file).size;
  const seconds = ((Date.now() - began.getTime()) / 1000).toFixed(1);
  progress.report(`${file}, ${bytes} bytes, in ${seconds} s`);
  return { file, bytes, manifest, hadQuorum };
}

/**
 * The first choice is the leader, whose log has every committed entry. The second choice is any
 * member with a quorum, and the last is the member with the highest raft index.
 */
async function chooseSource(cluster: OperatedCluster, from: string | undefined): Promise<Source> {
  const hosts = cluster.members.filter(({ name }) => name === (from ?? name));
  const answers = await Promise.all(hosts.map(standingOf));
  const sources = answers.filter((answer) => typeof answer !== "string");
  const best =
    sources.find(({ isLeader }) => isLeader) ??
    sources.find(({ hasQuorum }) => hasQuorum) ??
    sources.sort((one, other) => other.raftIndex - one.raftIndex)[0];
  if (best) return best;
  throw new LabError(
    `no member of etcd in ${cluster.origin} answers with data (${answers.join("; ")}); ` +
      `${cluster.commands.diagnose} says why`,
  );
}

/** Returns the reason if a member cannot be copied. */
async function standingOf(host: EtcdHost): Promise<Source | string> {
  const facts = await etcdScript(host, { script, verb: "standing" }).catch((error: Error) => error);
  if (facts instanceof Error) return facts.message;
  if (facts.get("index") === undefined) return `${host.name} has no complete data`;
  return {
    host,
    hasQuorum: quorumIn(facts),
    isLeader: facts.get("leader") === "yes",
    raftIndex: Number(facts.get("index")),
    bytes: Number(facts.get("bytes")) || 0,
  };
}

/** Reads the output of `backup` in backup.sh into the draft. */
async function receiveCopy(
  output: ScriptOutput,
  { origin, members }: OperatedCluster,
  { host: { name }, hasQuorum }: Source,
  draft: Draft,
  progress: Progress,
): Promise<Manifest> {
  // A member that was written to after this time may have more than the backup has.
  const time = new Date().toISOString();
  const facts = await factsUntil(output, "keys", progress.show);
  progress.show("listing the keys of the copy");
  const keys = await draft.keepKeys(listedKeys(output, name));
  progress.show("comparing the copy with the cluster");
  const closingFacts = hasQuorum
    ? await verifyAgainstCluster(output, name, keys, facts)
    : await factsUntil(output, "files");
  const about = {
    environment: origin,
    time,
    etcd: factOf(facts, "version", name),
    token: factOf(facts, "token", name),
    source: name,
    members: Object.fromEntries(members.map((member) => [member.name, member.peer])),
  };
  const parts = closingFacts.all("file").map((line) => partOf(line, output, progress));
  return draft.pack(about, keys, parts);
}

/** Throws if the copy differs from the cluster. Returns the facts that follow the cluster's keys. */
async function verifyAgainstCluster(
  output: ScriptOutput,
  name: string,
  copy: KeptKeys,
  firstFacts: Facts,
): Promise<Facts> {
  await factsUntil(output, "keys");
  let closingFacts = firstFacts;
  const readAfter = async () => {
    closingFacts = await factsUntil(output, "files");
    return indexesIn(closingFacts, "after");
  };
  const before = indexesIn(firstFacts, "before");
  const problem = await copyProblem(copy.read(), listedKeys(output, name), before, readAfter);
  if (!problem) return closingFacts;
  throw new LabError(
    `the copy of ${name} failed verification: ${problem}; nothing was written, try again`,
  );
}

function partOf(line: string, output: ScriptOutput, progress: Progress): Part {
  const [name = "", size] = line.split(" ");
  const bytes = Number(size);
  if (![DATA, SNAPSHOT].includes(name) || !Number.isSafeInteger(bytes))
    throw new LabError(`expected a file of the backup from the host, got ${JSON.stringify(line)}`);
  const chunks = withShownBytes(output.bytes(bytes), bytes, `receiving ${name}`, progress);
  return { name, bytes, chunks };
}

function factOf(facts: Facts, key: string, host: string): string {
  const value = facts.get(key);
  if (!value) throw new LabError(`${host} did not send the ${key} of its etcd; try again`);
  return value;
}

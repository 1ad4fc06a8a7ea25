import { statSync } from "node:fs";
import { join } from "node:path";
import { judgeExpiry } from "../../components/etcd/index.ts";
import { type Facts, stripControlCharacters } from "../../components/internal/index.ts";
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
import { doubtOf } from "./doubt.ts";
import { formatKeyCounts, listedKeys } from "./keys.ts";
import { DATA, type Manifest, SNAPSHOT } from "./manifest.ts";
import { readVerdict } from "./repairs.ts";
import { copyProblem, indexesIn } from "./verifyCopy.ts";
import {
  type Draft,
  type KeptKeys,
  type Part,
  refuseExistingFile,
  writeBackup,
} from "./writeBackup.ts";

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
  /** The member's certificate in PEM; empty without TLS. */
  readonly certificate: string;
  /** Why the member may not have the cluster's data. */
  readonly doubt?: string | undefined;
}

/** Copies a cluster's data into a file. Throws, and writes nothing, unless the copy is verified. */
export async function saveBackup(
  cluster: OperatedCluster,
  progress: Progress,
  options: BackupOptions = {},
): Promise<SavedBackup> {
  const began = new Date();
  if (options.file) refuseExistingFile(options.file);
  const source = await chooseSource(cluster, options.from, progress);
  const { host, hasQuorum, certificate, doubt } = source;
  const expiry = judgeExpiry(certificate, began, cluster.commands.up);
  // cron mails what a job prints on standard error.
  if (expiry && expiry.level !== "ok") console.error(`warning: ${expiry.what}; ${expiry.fix}`);
  const file = options.file ?? join(cluster.backupsFolder, backupName(began, doubt !== undefined));
  const manifest = await writeBackup(file, (draft) => {
    progress.report(
      `copying the data of ${host.name}, and starting a scratch member from the copy`,
    );
    const variables = { QUORUM: hasQuorum ? "yes" : "no" };
    const receive = (output: ScriptOutput) => receiveCopy(output, cluster, source, draft, progress);
    return etcdStream(host, { script, verb: "backup", variables, bytes: source.bytes }, receive);
  });

  const counts = formatKeyCounts(manifest.keys);
  const hadQuorum = hasQuorum === true;
  progress.report(`the scratch member holds ${counts}${doubt ? "" : ", as the cluster does"}`);
  const bytes = statSync(file).size;
  const seconds = ((Date.now() - began.getTime()) / 1000).toFixed(1);
  progress.report(`${file}, ${bytes} bytes, in ${seconds} s`);
  return { file, bytes, manifest, hadQuorum };
}

/** Chooses the member to copy, and judges that member by the verdict on the cluster. */
async function chooseSource(
  cluster: OperatedCluster,
  from: string | undefined,
  progress: Progress,
): Promise<Source> {
  const hosts = cluster.members.filter(({ name }) => name === (from ?? name));
  const answers = await Promise.all(hosts.map(standingOf));
  const sources = answers.filter((answer) => typeof answer !== "string");
  const best = bestOf(sources);
  if (!best) {
    throw new LabError(
      `no member of etcd in ${cluster.origin} answers with data (${answers.join("; ")}); ` +
        `${cluster.commands.diagnose} says why`,
    );
  }
  progress.show("comparing the members' data");
  const found = await readVerdict(cluster, [best.host]).catch((error: Error) => error);
  const [largestGroup = []] = found instanceof Error ? [] : found.groups;
  const source = bestOf(sources.filter(({ host }) => largestGroup.includes(host.name))) ?? best;
  const noQuorum = source.hasQuorum ? undefined : `${source.host.name} has proved no quorum`;
  const doubt = doubtOf(found, cluster.members.length, source.host.name) ?? noQuorum;
  return { ...source, doubt: doubt && stripControlCharacters(doubt) };
}

/**
 * The first choice is the leader, whose log has every committed entry. The second choice is any
 * member with a quorum, and the last is the member with the highest raft index.
 */
const bestOf = (sources: readonly Source[]): Source | undefined =>
  sources.find(({ isLeader }) => isLeader) ??
  sources.find(({ hasQuorum }) => hasQuorum) ??
  sources.toSorted((one, other) => other.raftIndex - one.raftIndex)[0];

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
    certificate: Buffer.from(facts.get("certificate") ?? "", "base64").toString(),
  };
}

/** Reads the output of `backup` in backup.sh into the draft. */
async function receiveCopy(
  output: ScriptOutput,
  { origin, members }: OperatedCluster,
  { host: { name }, hasQuorum, doubt }: Source,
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
    ...(doubt && { doubt }),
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

import { resolve } from "node:path";
import type { Facts } from "../../../components/internal/index.ts";
import { elapsed } from "../../../toolchain/step.ts";
import { LabError } from "../../hosts/errors.ts";
import { copyProblem, digestOf, formatKeyCounts } from "../../hosts/etcd/keys.ts";
import { etcdDownload, etcdScript, keysIn } from "../../hosts/etcd/script.ts";
import { etcdMember } from "../../hosts/etcd.ts";
import { hostNamed } from "../../hosts/sshSessions.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { contextOf, type EnvironmentHost, environmentHost } from "../../verify/findings/context.ts";
import { membersOf } from "../../verify/findings/host.ts";
import {
  backupName,
  backupsFolder,
  type ClusterData,
  packBackup,
  unpackedBytes,
  writeBackup,
} from "./backupFile.ts";

const SCRIPT = new URL("backup.sh", import.meta.url);

/**
 * The maximum size of a copy of etcd's data. The size is limited because the copy is held in
 * memory.
 */
const MAX_BYTES = 300 * 2 ** 20;

export type ProgressReporter = (line: string) => void;

interface Copied {
  readonly taken: ClusterData;
  /** True if the copied member had a quorum. Otherwise the copy may lack the latest writes. */
  readonly hadQuorum: boolean;
}

/**
 * Copies the data of an environment's etcd cluster, and verifies the copy. Throws a LabError if the
 * copy cannot be taken or fails verification.
 */
export async function takeBackup(
  environment: string,
  outputs: Outputs,
  report: ProgressReporter,
  from?: string,
): Promise<Copied> {
  const context = contextOf(environment, outputs);
  const members = membersOf(context);
  if (members.length === 0)
    throw new LabError(
      `environment ${environment} has no etcd cluster; the labs etcd and overlay have one`,
    );
  const hosts = members
    .filter(({ name }) => name === (from ?? name))
    .map(({ on }) => environmentHost(context, on));
  const { source, hadQuorum } = await sourceOf(environment, hosts);
  report(`copying the data of ${source.name}, and starting a scratch member from the copy`);
  const access = hostNamed(outputs.hosts, source.name);
  const variables = {
    NAME: source.name,
    MAX_BYTES: String(MAX_BYTES),
    QUORUM: hadQuorum ? "yes" : "no",
  };
  const { facts, bytes } = await etcdDownload(source.name, access, SCRIPT, "backup", variables);
  const receivedFile = (key: string, offset: number) => {
    const size = Number(facts.get(key));
    if (size > 0 && offset + size <= bytes.length) return bytes.subarray(offset, offset + size);
    throw new LabError(`${source.name} did not send the whole ${key} of its etcd; try again`);
  };
  const keys = (when: string) => keysIn(facts, when, source.name);
  const copy = keys("scratch");
  const problem = copyProblem(copy, keys("before"), keys("after"));
  if (problem)
    throw new LabError(
      `the copy of ${source.name} failed verification: ${problem}; nothing was written, try again`,
    );
  const data = receivedFile("data", 0);
  await unpackedBytes({ data });
  const taken = {
    environment,
    time: new Date().toISOString(),
    etcd: factOf(facts, "version", source.name),
    token: factOf(facts, "token", source.name),
    source: source.name,
    members: Object.fromEntries(members.map(({ name, peer }) => [name, peer])),
    keys: copy,
    data,
    snapshot: receivedFile("snapshot", data.length),
  };
  return { taken, hadQuorum };
}

interface BackupOptions {
  readonly file?: string | undefined;
  /** The name of the etcd member to copy. By default, the most up-to-date member is copied. */
  readonly from?: string;
}

/**
 * Takes a backup of etcd and writes it to a file, by default in the environment's backup folder.
 * Returns the backup's data, and the path and size of the file.
 */
export async function saveBackup(
  environment: string,
  outputs: Outputs,
  report: ProgressReporter,
  { file, from }: BackupOptions = {},
) {
  const began = performance.now();
  const { taken, hadQuorum } = await takeBackup(environment, outputs, report, from);
  const target = file ?? resolve(backupsFolder(environment), backupName(new Date(taken.time)));
  const content = packBackup(taken);
  writeBackup(target, content);
  report(
    `the scratch member holds ${formatKeyCounts(digestOf(taken.keys))}${hadQuorum ? ", as the cluster does" : ""}`,
  );
  if (!hadQuorum)
    report(
      `etcd has no quorum, so this copy may be behind: ` +
        `it lacks writes that ${taken.source} has not confirmed`,
    );
  report(`${target}, ${content.length} bytes, in ${elapsed(began)}`);
  return { taken, hadQuorum, target, bytes: content.length };
}

/**
 * Chooses the etcd member to copy. The first choice is the leader, whose log has every committed
 * entry. The second choice is any member with a quorum, and the last is the member with the highest
 * raft index.
 */
async function sourceOf(environment: string, hosts: readonly EnvironmentHost[]) {
  const found = await Promise.all(
    hosts.map(async (host) => ({ host, member: await etcdMember(host.session) })),
  );
  const healthy = found.filter(({ member }) => member?.healthy);
  const best = healthy.find(({ member }) => member?.role === "leader") ?? healthy[0];
  if (best) return { source: best.host, hadQuorum: true };
  const indexes = await Promise.all(
    hosts.map(async (host) => {
      const facts = await etcdScript(host, SCRIPT, "progress", { NAME: host.name }).catch(
        () => undefined,
      );
      return Number(facts?.get("index") ?? -1);
    }),
  );
  const source = hosts[indexes.indexOf(Math.max(0, ...indexes))];
  if (source) return { source, hadQuorum: false };
  throw new LabError(
    `no member of etcd in environment ${environment} answers with data ` +
      `(asked: ${hosts.map(({ name }) => name).join(", ")}); ` +
      `npx lab explain ${environment} 9.3 says why`,
  );
}

function factOf(facts: Facts, key: string, host: string): string {
  const value = facts.get(key);
  if (!value) throw new LabError(`${host} did not send the ${key} of its etcd; try again`);
  return value;
}

import { resolve } from "node:path";
import { elapsed } from "../../../toolchain/step.ts";
import { LabError } from "../../hosts/errors.ts";
import { copyProblem, digestOf, inKeys } from "../../hosts/etcd/keys.ts";
import { etcdDownload, etcdScript, keysIn } from "../../hosts/etcd/script.ts";
import { etcdMember } from "../../hosts/etcd.ts";
import type { Facts } from "../../hosts/facts.ts";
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

/** Maximum size of the copy, which is held in memory. */
const MAX_BYTES = 300 * 2 ** 20;

/** Prints one step of a command. */
export type ProgressReporter = (line: string) => void;

/** A copy, and whether its member had a quorum: without one it may lack the last writes. */
interface Copied {
  readonly taken: ClusterData;
  readonly hadQuorum: boolean;
}

/**
 * Copies the etcd cluster of an environment and verifies the copy. Throws a LabError if there is no
 * good copy.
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
  const file = (key: string, from: number) => {
    const size = Number(facts.get(key));
    if (size > 0 && from + size <= bytes.length) return bytes.subarray(from, from + size);
    throw new LabError(`${source.name} did not send the whole ${key} of its etcd; try again`);
  };
  const keys = (when: string) => keysIn(facts, when, source.name);
  const copy = keys("scratch");
  const problem = copyProblem(copy, keys("before"), keys("after"));
  if (problem)
    throw new LabError(
      `the copy of ${source.name} failed verification: ${problem}; nothing was written, try again`,
    );
  const data = file("data", 0);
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
    snapshot: file("snapshot", data.length),
  };
  return { taken, hadQuorum };
}

interface Where {
  readonly file?: string | undefined;
  /** The member to copy. */
  readonly from?: string;
}

/**
 * Takes a backup into a file, by default into one of the environment's own folder; returns it with
 * the file's path and size.
 */
export async function saveBackup(
  environment: string,
  outputs: Outputs,
  report: ProgressReporter,
  { file, from }: Where = {},
) {
  const began = performance.now();
  const { taken, hadQuorum } = await takeBackup(environment, outputs, report, from);
  const target = file ?? resolve(backupsFolder(environment), backupName(new Date(taken.time)));
  const content = packBackup(taken);
  writeBackup(target, content);
  report(
    `the scratch member holds ${inKeys(digestOf(taken.keys))}${hadQuorum ? ", as the cluster does" : ""}`,
  );
  if (!hadQuorum)
    report(
      `etcd has no quorum, so this copy may be behind: it lacks writes that ${taken.source} has not confirmed`,
    );
  report(`${target}, ${content.length} bytes, in ${elapsed(began)}`);
  return { taken, hadQuorum, target, bytes: content.length };
}

/**
 * The leader, whose log has every committed entry; else a member with a quorum; else the one that
 * has got furthest.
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
    `no member of etcd in environment ${environment} answers with data (asked: ${hosts.map(({ name }) => name).join(", ")}); ` +
      `npx lab explain ${environment} 9.3 says why`,
  );
}

function factOf(facts: Facts, key: string, host: string): string {
  const value = facts.get(key);
  if (!value) throw new LabError(`${host} did not send the ${key} of its etcd; try again`);
  return value;
}

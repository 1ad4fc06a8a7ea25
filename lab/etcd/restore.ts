import { counted, type Facts } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { type EtcdHost, etcdScript, etcdStream, factsUntil } from "../hosts/etcd/script.ts";
import { stampOf } from "./backupFolder.ts";
import { type Progress, withShownBytes } from "./cluster.ts";
import { idOf, RESTORE_SCRIPT as script } from "./inspect.ts";
import { type EtcdKey, isSameEntry, listedKeys, pairsOf, readableKey } from "./keys.ts";
import { type NetworkSource, storeVariable } from "./networks.ts";
import type { Backup } from "./readBackup.ts";
import { describeAside, joinAnew } from "./replace.ts";

export interface Restore {
  readonly hosts: readonly EtcdHost[];
  readonly backup: Backup;
  readonly networks: NetworkSource;
  /** True if the cluster's v2 API must be closed to named clients. */
  readonly locksV2: boolean;
  readonly progress: Progress;
  /** Ends the restore after the current step, and puts the former data back. */
  readonly signal: AbortSignal;
}

type RunVerb = (host: EtcdHost, verb: string) => Promise<Facts>;

/**
 * Restores a backup on all members. If a step fails, puts the former data back and throws a
 * LabError. The former cluster stops before the restored cluster starts, so even a killed restore
 * leaves only one of them running.
 */
export async function restore(request: Restore): Promise<void> {
  const { hosts, backup, progress, signal } = request;
  const [first, ...others] = hosts;
  if (!first) return;
  const replacement = { stamp: stampOf(new Date()), bytes: backup.unpackedBytes };
  const variables = { STAMP: replacement.stamp, BACKUP: idOf(backup) };
  const run: RunVerb = (host, verb) =>
    etcdScript(host, { script, verb, variables, bytes: replacement.bytes });

  await prepare(first, request).catch((error: Error) => {
    throw new LabError(`the restore failed before it changed a member: ${error.message}`);
  });
  // A member may stop even if the answer of its host is lost, so it is listed before it stops.
  const stopped: EtcdHost[] = [];
  try {
    for (const host of others) {
      signal.throwIfAborted();
      stopped.push(host);
      await run(host, "withdraw");
      progress.report(`stopped ${host.name}`);
    }
    signal.throwIfAborted();
    stopped.unshift(first);
    progress.show(`starting ${first.name} from the backup`);
    const switched = await run(first, "switch");
    const keys = counted(backup.manifest.keys.v2 + backup.manifest.keys.v3, "key");
    progress.report(
      `${first.name} runs from the backup, with its ${keys}; ${describeAside(switched)}`,
    );
    for (const host of others) {
      signal.throwIfAborted();
      progress.show(`${host.name} is fetching the data`);
      progress.report(await joinAnew(host, first, replacement));
    }
  } catch (error) {
    const outcome = await putBack(first, stopped, run, progress);
    const { message } = signal.aborted ? signal.reason : error;
    const folder = outcome ? `, in data.before-${replacement.stamp}` : "";
    throw new LabError(
      `the restore failed, and ${outcome ?? "the old data was put back"}${folder}: ${message}`,
    );
  }
  for (const host of hosts) await finish(host, run, progress);
}

/** Makes a cluster of one from the backup, beside the running member, and verifies its keys. */
async function prepare(host: EtcdHost, request: Restore): Promise<void> {
  const { backup, networks, locksV2, progress, signal } = request;
  progress.report(`sending the backup to ${host.name}, and starting a scratch member from it`);
  const FILES = backup.parts.map(({ name, bytes }) => `${name} ${bytes}`).join("\n");
  const variables = { FILES, LOCKS_V2: locksV2 ? "yes" : "no", ...(await storeVariable(networks)) };
  async function* contents(): AsyncGenerator<Buffer> {
    for (const { name, bytes, read } of backup.parts)
      yield* withShownBytes(read(), bytes, `sending ${name}`, progress);
  }
  const call = { script, verb: "prepare", variables, bytes: backup.unpackedBytes, signal };
  await etcdStream(host, { ...call, input: contents() }, async (output) => {
    await factsUntil(output, "keys", progress.show);
    progress.show("comparing the scratch member's keys with the backup");
    for await (const [found, saved] of pairsOf(listedKeys(output, host.name), backup.keys())) {
      if (isSameEntry(found, saved)) continue;
      const key = readableKey((found ?? saved) as EtcdKey);
      throw new LabError(`${host.name} started, but the key ${key} differs from the backup`);
    }
    await factsUntil(output, "prepared");
  });
}

/** Returns what is left to do, or undefined if all members have their former data again. */
async function putBack(
  first: EtcdHost,
  stopped: readonly EtcdHost[],
  run: RunVerb,
  progress: Progress,
): Promise<string | undefined> {
  progress.show("putting the old data back");
  const left: string[] = [];
  for (const host of stopped) {
    try {
      const undone = (await run(host, "put_back")).get("aside");
      if (undone) progress.report(`${host.name} keeps the restored data in ${undone}`);
    } catch (error) {
      progress.report(`${host.name} could not be put back: ${(error as Error).message}`);
      left.push(host.name);
    }
  }
  if (!stopped.includes(first)) await finish(first, run, progress);
  return left.length === 0 ? undefined : `the data of ${left.join(", ")} may still be set aside`;
}

/** The next restore removes what a failure here leaves, so the failure is only reported. */
const finish = (host: EtcdHost, run: RunVerb, progress: Progress): Promise<unknown> =>
  run(host, "finish").catch((error) => progress.report(`could not clean up: ${error.message}`));

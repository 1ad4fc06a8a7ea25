import { randomUUID } from "node:crypto";
import { counted, type Facts } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { type EtcdHost, etcdScript } from "../hosts/etcd/script.ts";
import { stampOf } from "./backupFolder.ts";
import { compareStoppedMember, idOf, RESTORE_SCRIPT as script, timeIn } from "./inspect.ts";
import { type Preparation, prepare } from "./prepare.ts";
import { describeAside, joinAnew } from "./replace.ts";
import { withRestoreLocks } from "./restoreLock.ts";
import { keepsNetworks, newerKeysOn } from "./restorePlan.ts";

export interface Restore extends Preparation {
  /** True if the user gives up the keys that the backup lacks. */
  readonly overwrites: boolean;
}

type RunVerb = (host: EtcdHost, verb: string, variables?: Record<string, string>) => Promise<Facts>;

/**
 * Restores a backup on all members. If a step fails, puts the former data back and throws a
 * LabError. The former cluster stops before the restored cluster starts, so even a killed restore
 * leaves only one of them running.
 */
export async function restore(request: Restore): Promise<void> {
  const [first] = request.hosts;
  if (!first) return;
  const runId = randomUUID();
  let isPrepared = false;
  await withRestoreLocks(request.hosts, runId, async () => {
    await prepare(first, request, runId);
    isPrepared = true;
    await replaceData(first, request, runId);
  }).catch((error: Error) => {
    if (isPrepared) throw error;
    throw new LabError(`the restore failed before it changed a member: ${error.message}`);
  });
}

async function replaceData(first: EtcdHost, request: Restore, runId: string): Promise<void> {
  const { hosts, backup, progress, signal } = request;
  const replacement = { stamp: stampOf(new Date()), bytes: backup.unpackedBytes, runId };
  const common = { STAMP: replacement.stamp, BACKUP: idOf(backup), RUN: runId };
  const run: RunVerb = (host, verb, own) =>
    etcdScript(host, { script, verb, variables: { ...common, ...own }, bytes: replacement.bytes });

  // A member may stop even if the answer of its host is lost, so it is listed before it stops.
  const stopped: EtcdHost[] = [];
  try {
    const lastWrites: (Date | undefined)[] = [];
    for (const host of hosts) {
      signal.throwIfAborted();
      stopped.push(host);
      lastWrites.push(timeIn(await run(host, "withdraw"), "written"));
      progress.report(`stopped ${host.name}`);
    }
    if (!request.overwrites) await refuseNewerKeys(request, lastWrites, runId);
    signal.throwIfAborted();
    progress.show(`starting ${first.name} from the backup`);
    const switched = await run(first, "switch");
    const keys = counted(backup.manifest.keys.v2 + backup.manifest.keys.v3, "key");
    progress.report(
      `${first.name} runs from the backup, with its ${keys}; ${describeAside(switched)}`,
    );
    for (const host of hosts.slice(1)) {
      signal.throwIfAborted();
      progress.show(`${host.name} is fetching the data`);
      progress.report(await joinAnew(host, first, replacement));
    }
  } catch (error) {
    const outcome = await putBack(request, stopped, run, replacement.stamp);
    const { message } = signal.aborted ? signal.reason : error;
    throw new LabError(`the restore failed, and ${outcome}: ${message}`);
  }
  await finish(request, run, false);
}

/** Throws if a client has written since the plan. `lastWrites` are in the order of the hosts. */
async function refuseNewerKeys(
  { hosts, members, backup, progress }: Restore,
  lastWrites: readonly (Date | undefined)[],
  runId: string,
): Promise<void> {
  progress.show("comparing the stopped members' keys with the backup");
  const comparisons = hosts.map(async (host, index) => {
    const { written, withdrawn, complaint } = members[index] ?? {};
    // The plan has let an earlier restore's member pass unread.
    const isAsPlanned = !withdrawn && Number(lastWrites[index]) === Number(written);
    if (!lastWrites[index] || complaint || isAsPlanned) return undefined;
    return compareStoppedMember(host, backup, runId).then(
      (keys) => newerKeysOn(host.name, keys, keepsNetworks(members)),
      ({ message }: Error) => `the keys of ${host.name} cannot be compared again (${message})`,
    );
  });
  const loss = (await Promise.all(comparisons)).find(Boolean);
  if (loss) throw new LabError(`${loss}; pass --overwrite to restore anyway`);
}

/** Returns what has become of the members. */
async function putBack(
  request: Restore,
  stopped: readonly EtcdHost[],
  run: RunVerb,
  stamp: string,
): Promise<string> {
  const { members, progress } = request;
  progress.show("putting the old data back");
  // The members that an earlier restore has stopped could form a second cluster.
  const wasUnfinished = members.some((member) => member.restore === "unfinished");
  // etcd 3.5 keeps the cluster's id in a copy with v2 keys, so a restored member could reach old data.
  // put_back stops its member again, and reports a failure.
  for (const host of stopped) await run(host, "halt").catch(() => undefined);
  const left: string[] = [];
  for (const [index, host] of stopped.entries()) {
    const STARTS = wasUnfinished && !members[index]?.running ? "no" : "yes";
    try {
      const undone = (await run(host, "put_back", { STARTS })).get("aside");
      if (undone) progress.report(`${host.name} keeps the restored data in ${undone}`);
    } catch (error) {
      progress.report(`${host.name} could not be put back: ${(error as Error).message}`);
      left.push(host.name);
    }
  }
  await finish(request, run, wasUnfinished || left.length > 0);
  if (left.length > 0)
    return `the data of ${left.join(", ")} may still be set aside, in data.before-${stamp}`;
  return wasUnfinished ? "the earlier restore is still not finished" : "the old data was put back";
}

/**
 * The first host keeps its note the longest, because `recover` asks that host. The next `up` names a
 * note that stays, so a failure here is only reported.
 */
async function finish(
  { hosts, progress }: Restore,
  run: RunVerb,
  keepsNote: boolean,
): Promise<void> {
  for (const host of hosts.toReversed()) {
    await run(host, "finish", { KEEPS_NOTE: keepsNote ? "yes" : "no" }).catch((error) =>
      progress.report(`could not clean up: ${error.message}`),
    );
  }
}

import { join } from "node:path";
import { type Finding, problem } from "../../../components/internal/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { saveBackup } from "../../etcd/backup.ts";
import type { OperatedCluster } from "../../etcd/cluster.ts";
import { quotaSteps, readVerdict } from "../../etcd/repairs.ts";
import { LabError } from "../../hosts/errors.ts";
import {
  etcdStorageProblems,
  isRestoring,
  needsChoice,
  readEtcdStorage,
} from "../../hosts/etcd/room.ts";
import { hasQuorum } from "../../hosts/etcd.ts";
import { shellOn } from "../../hosts/overSsh.ts";
import { hostNamed } from "../../hosts/sshSessions.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { contextOf } from "../../verify/findings/context.ts";
import { type Member, membersOf } from "../../verify/findings/host.ts";

/** Returns the members of an environment's etcd cluster, each with a new session on its host. */
export const memberSessions = (environment: string, outputs: Outputs): Member[] =>
  membersOf(contextOf(environment, outputs));

export const backupsFolder = (environment: string): string =>
  join(PROJECT, ".dockernet", "backups", environment);

/** Returns an environment's etcd cluster. Throws a LabError if the environment has none. */
export function clusterOfLab(environment: string, outputs: Outputs): OperatedCluster {
  const members = memberSessions(environment, outputs).map((member) => {
    const shell = shellOn(hostNamed(outputs.hosts, member.on));
    return { ...member, prepareShell: async () => ({ shell, removeKeys() {} }) };
  });
  if (members.length === 0)
    throw new LabError(
      `environment ${environment} has no etcd cluster; the labs etcd and overlay have one`,
    );
  const commands = {
    backup: `npx lab backup ${environment}`,
    recover: `npx lab recover ${environment}`,
    up: `npx pulumi up --stack ${environment}`,
    diagnose: `npx lab explain ${environment} 9.3`,
  };
  return { origin: environment, members, backupsFolder: backupsFolder(environment), commands };
}

/** Backs up an environment's etcd before a repair, from the member `from` if one is named. */
export async function backUpBeforeRepair(
  environment: string,
  outputs: Outputs,
  from?: string,
): Promise<void> {
  const progress = { report: (line: string) => console.log(`backup: ${line}`), show() {} };
  const { manifest } = await saveBackup(clusterOfLab(environment, outputs), progress, { from });
  if (manifest.doubt) progress.report(`this copy may be behind: ${manifest.doubt}`);
}

/** Returns a step that compacts and defragments etcd if its database has reached the quota. */
export async function etcdQuotaSteps(environment: string, outputs: Outputs): Promise<Finding[]> {
  if (memberSessions(environment, outputs).length === 0) return [];
  const cluster = clusterOfLab(environment, outputs);
  // The update in the plan may start the hosts, and recover looks again afterwards.
  const found = await readVerdict(cluster).catch(({ message }: Error) =>
    console.error(`warning: etcd could not be inspected: ${message}`),
  );
  const steps = found ? quotaSteps(cluster, found) : [];
  return steps.map((step) => ({ ...step, what: `etcd: ${step.what}` }));
}

/**
 * Returns the etcd members that `pulumi up` will let join anew, because etcd cannot use their data
 * while the other members have a quorum.
 */
export async function damagedMembers(members: readonly Member[]): Promise<string[]> {
  const perMember = members.map(async (member) => {
    const { name, session } = member;
    if (await hasQuorum(member)) return "healthy";
    const room = await readEtcdStorage(session, name, [member]);
    // A full disk also makes etcd report errors, so damaged data must be the only storage problem.
    const ids = room?.data === "whole" ? etcdStorageProblems(room).map(({ id }) => id) : [];
    return ids.join() === "etcd-replace" ? "damaged" : "other";
  });
  const states = await Promise.all(perMember);
  if (!states.includes("healthy")) return [];
  return members.filter((_, index) => states[index] === "damaged").map(({ name }) => name);
}

/** Returns a finding, without a repair, if etcd's members have split, differ, or are being restored. */
export async function divergence(
  environment: string,
  members: readonly Member[],
): Promise<Finding | undefined> {
  for (const { name, on, session } of members) {
    const room = await readEtcdStorage(session, name, members);
    const restoring = room?.verdict.find(isRestoring);
    if (restoring)
      return problem(
        restoring.id,
        `etcd on ${on}: ${restoring.what}`,
        `npx lab restore ${environment}`,
      );
    const found = room?.verdict.find(needsChoice);
    if (!found) continue;
    const fix = `choose the member whose data goes on: npx lab recover ${environment} --from MEMBER`;
    return problem(found.id, `etcd on ${on}: ${found.what}`, fix);
  }
  return undefined;
}

/**
 * Returns a finding if etcd has no quorum, which the user must restore before anything is
 * recreated. Without a quorum, an engine can remove a container on an overlay network but cannot
 * create the replacement.
 */
export async function lostQuorum(
  environment: string,
  outputs: Outputs,
): Promise<Finding | undefined> {
  const healthy = await Promise.all(memberSessions(environment, outputs).map(hasQuorum));
  if (healthy.length === 0 || healthy.includes(true)) return undefined;
  if (healthy.includes(undefined)) {
    const what = "etcd's quorum cannot be read, so nothing that uses etcd is recreated";
    return problem("etcd-quorum", what, `npx lab explain ${environment} 9.3 says why`);
  }
  const fix =
    `npx lab explain ${environment} 9.3 says why; after a loss of data, ` +
    `npx lab recover ${environment} --from MEMBER, or npx lab restore ${environment}`;
  return problem("etcd-quorum", "etcd has no quorum, so nothing that uses it is recreated", fix);
}

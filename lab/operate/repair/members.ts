import { type Finding, problem } from "../../../components/lib/util/finding.ts";
import { etcdStorageProblems, readEtcdStorage } from "../../hosts/etcd/room.ts";
import { etcdHealthy } from "../../hosts/etcd.ts";
import { stepOn } from "../../recovery/step.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { contextOf, environmentHost } from "../../verify/findings/context.ts";
import { membersOf } from "../../verify/findings/host.ts";
import { replace } from "../state/pulumi.ts";
import { type Resource, readExport, scriptNameOf } from "../state/stackExport.ts";

/** Returns the members of an environment's etcd cluster, each with a new session on its host. */
export function memberSessions(environment: string, outputs: Outputs) {
  const context = contextOf(environment, outputs);
  return membersOf(context).map((each) => ({
    ...each,
    session: environmentHost(context, each.on).session,
  }));
}

/**
 * Returns a step that replaces etcd members whose data is damaged, provided that the other members
 * have a quorum. A replaced member loses its data and rejoins the cluster empty. A member therefore
 * counts as damaged only if etcd itself reports bad data, not if the member just fails to respond.
 */
export async function damagedMemberSteps(
  environment: string,
  members: ReturnType<typeof memberSessions>,
): Promise<Finding[]> {
  const perMember = members.map(async ({ name, client, session }) => {
    if (await etcdHealthy(session)) return "healthy";
    const room = await readEtcdStorage(session, name, [client]);
    // A full disk also makes etcd report errors, so replace an etcd member only if damaged data is
    // its sole storage problem.
    const ids = room?.data === "whole" ? etcdStorageProblems(room).map(({ id }) => id) : [];
    return ids.join() === "etcd-replace" ? "damaged" : "other";
  });
  const states = await Promise.all(perMember);
  const damaged = members.filter((_, index) => states[index] === "damaged").map(({ name }) => name);
  return stepOn(states.includes("healthy") ? damaged : [], {
    id: "member-lost",
    what:
      `etcd does not start with its data on ${damaged.join(", ")}, and the ` +
      "cluster has a quorum without that data",
    fix: "deletes the damaged data; the other members then send a fresh copy",
    repair: async () => replace(environment, await scriptsOf(environment, damaged)),
  });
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
  const healthy = await Promise.all(
    memberSessions(environment, outputs).map(({ session }) => etcdHealthy(session)),
  );
  if (healthy.length === 0 || healthy.includes(true)) return undefined;
  const fix =
    `npx lab explain ${environment} 9.3 says why; after a loss of data, ` +
    `npx lab recover ${environment} --from MEMBER, or npx lab restore ${environment}`;
  return problem("etcd-quorum", "etcd has no quorum, so nothing that uses it is recreated", fix);
}

async function scriptsOf(environment: string, names: readonly string[]): Promise<string[]> {
  const { resources } = await readExport(environment);
  return names.flatMap((name) => memberScript(name, resources) ?? []);
}

/** Returns the URN of the script resource that installs the named etcd member. */
export const memberScript = (name: string, resources: readonly Resource[]): string | undefined =>
  resources.find(
    (each) => each.urn.includes("EtcdMember$command:") && scriptNameOf(each) === `etcd-${name}`,
  )?.urn;

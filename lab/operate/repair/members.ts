import { etcdRoom, roomProblems } from "../../hosts/etcd/room.ts";
import { etcdHealthy } from "../../hosts/etcd.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { contextOf, environmentHost } from "../../verify/findings/context.ts";
import { membersOf } from "../../verify/findings/host.ts";
import { replace } from "../state/pulumi.ts";
import { type Resource, readExport, scriptNameOf } from "../state/stackExport.ts";
import { stepOn } from "./step.ts";

/** The members of an environment's etcd cluster, each with a new session on its host. */
export function memberSessions(environment: string, outputs: Outputs) {
  const context = contextOf(environment, outputs);
  return membersOf(context).map((each) => ({
    ...each,
    session: environmentHost(context, each.on).session,
  }));
}

/**
 * Replaces members whose data is damaged, while the others have a quorum. Each joins its cluster
 * again with an empty folder. That deletes its data, so etcd's own complaint about it must be
 * there: a member that only does not answer is left alone.
 */
export async function damagedMemberSteps(
  environment: string,
  members: ReturnType<typeof memberSessions>,
): Promise<Finding[]> {
  const looks = members.map(async ({ name, client, session }) => {
    if (await etcdHealthy(session)) return "healthy";
    const room = await etcdRoom(session, name, [client]);
    // A full disk causes complaints, too.
    const ids = room && !room.gone ? roomProblems(room).map(({ id }) => id) : [];
    return ids.join() === "etcd-replace" ? "damaged" : "other";
  });
  const states = await Promise.all(looks);
  const damaged = members.flatMap(({ name }, index) => (states[index] === "damaged" ? [name] : []));
  return stepOn(states.includes("healthy") ? damaged : [], {
    id: "member-lost",
    what: `etcd does not start with its data on ${damaged.join(", ")}, and the cluster has a quorum without that data`,
    fix: "deletes that data; the other members send theirs",
    repair: async () => replace(environment, await scriptsOf(environment, damaged)),
  });
}

/**
 * Without a quorum an engine removes a container of an overlay network, but creates none: a person
 * must bring the quorum back first.
 */
export async function lostQuorum(
  environment: string,
  outputs: Outputs,
): Promise<Finding | undefined> {
  const healthy = await Promise.all(
    memberSessions(environment, outputs).map(({ session }) => etcdHealthy(session)),
  );
  if (healthy.length === 0 || healthy.includes(true)) return undefined;
  const fix = `npx lab explain ${environment} 9.3 says why; after a loss of data, npx lab recover ${environment} --from MEMBER, or npx lab restore ${environment}`;
  return problem("etcd-quorum", "etcd has no quorum, so nothing that uses it is recreated", fix);
}

async function scriptsOf(environment: string, names: readonly string[]): Promise<string[]> {
  const { resources } = await readExport(environment);
  return names.flatMap((name) => memberScript(name, resources) ?? []);
}

/** The script of a member of the lab's cluster in a state. */
export const memberScript = (name: string, resources: readonly Resource[]): string | undefined =>
  resources.find(
    (each) => each.urn.includes("EtcdMember$command:") && scriptNameOf(each) === `etcd-${name}`,
  )?.urn;

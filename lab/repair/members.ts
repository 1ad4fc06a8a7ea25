import { contextOf, environmentHost } from "../findings/context.ts";
import { membersOf } from "../findings/host.ts";
import { etcdRoom, roomProblems } from "../observe/etcd/room.ts";
import { etcdHealthy, etcdStopped } from "../observe/etcd.ts";
import { type Finding, problem } from "../observe/finding.ts";
import type { HostSession } from "../observe/session.ts";
import type { Outputs } from "../state/outputs.ts";
import { replace } from "../state/pulumi.ts";
import { rerun } from "../state/rerun.ts";
import { type Resource, readExport, scriptNameOf } from "../state/stackExport.ts";
import { stepOn } from "./step.ts";

/** The members of an environment's etcd cluster, each with a new look at its host. */
export function memberSessions(environment: string, outputs: Outputs) {
  const context = contextOf(environment, outputs);
  return membersOf(context).map((each) => ({ ...each, session: environmentHost(context, each.on).session }));
}

/** Starts members that do not run although their data is whole. Their script knows how, with systemd and without. */
export async function stoppedMemberSteps(environment: string, outputs: Outputs): Promise<Finding[]> {
  const looks = memberSessions(environment, outputs).map(async ({ name, client, session }) => {
    const room = (await etcdStopped(session)) && (await etcdRoom(session, name, [client]));
    return room && roomProblems(room).length === 0 ? [name] : [];
  });
  const stopped = (await Promise.all(looks)).flat();
  return stepOn(stopped, {
    id: "member-stopped",
    what: `etcd does not run on ${stopped.join(", ")}`,
    fix: "starts it with its data",
    repair: async () => rerun(environment, await scriptsOf(environment, stopped)),
  });
}

/**
 * Replaces the members that a cluster with a quorum works without: their data is lost or damaged. Each leaves the cluster and joins it
 * again with an empty folder, and the others send it their data.
 */
export async function lostMemberSteps(environment: string, outputs: Outputs): Promise<Finding[]> {
  const members = memberSessions(environment, outputs);
  const states = await Promise.all(members.map(({ session }) => stateOf(session)));
  const lost = members.flatMap(({ name }, index) => (states[index] === "lost" ? [name] : []));
  return stepOn(states.includes("healthy") ? lost : [], {
    id: "member-lost",
    what: `the etcd cluster has a quorum without ${lost.join(", ")}`,
    fix: "replaces these members",
    repair: async () => replace(environment, await scriptsOf(environment, lost)),
  });
}

/** Without a quorum an engine removes a container of an overlay network, but creates none: a person must bring the quorum back first. */
export async function lostQuorum(environment: string, outputs: Outputs): Promise<Finding | undefined> {
  const healthy = await Promise.all(memberSessions(environment, outputs).map(({ session }) => etcdHealthy(session)));
  if (healthy.length === 0 || healthy.includes(true)) return undefined;
  const fix = `npx lab explain ${environment} 9.3 tells why; after a loss of data, npx lab restore ${environment}`;
  return problem("etcd-quorum", "the lab overlay is not recreated, because etcd has no quorum", fix);
}

/** Of a host that does not answer nothing is known: it may be off, or have another address, with all of its data. */
const stateOf = async (session: HostSession): Promise<"healthy" | "lost" | "unseen"> =>
  (await etcdHealthy(session)) ? "healthy" : (await session.read(["true"])) === undefined ? "unseen" : "lost";

async function scriptsOf(environment: string, names: readonly string[]): Promise<string[]> {
  const { resources } = await readExport(environment);
  return names.flatMap((name) => memberScript(name, resources) ?? []);
}

/** The script of a member of the lab's cluster in a state. */
export const memberScript = (name: string, resources: readonly Resource[]): string | undefined =>
  resources.find((each) => each.urn.includes("EtcdMember$command:") && scriptNameOf(each) === `etcd-${name}`)?.urn;

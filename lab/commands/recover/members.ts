import { contextOf, environmentHost } from "../../findings/context.ts";
import { membersOf } from "../../findings/host.ts";
import { etcdHealthy } from "../../observe/etcd.ts";
import type { Finding } from "../../observe/finding.ts";
import type { HostSession } from "../../observe/session.ts";
import type { Outputs } from "../../state/outputs.ts";
import { replace } from "../../state/pulumi.ts";
import { type Resource, readExport, scriptNameOf, urnsOf } from "../../state/stackExport.ts";
import { stepFor } from "./step.ts";

/** An etcd member that takes no part in a cluster that has its quorum without it. */
interface LostMember {
  readonly name: string;
  /** URN of the script that installs it. */
  readonly urn: string;
}

/** Replaces lost members; no step without any. */
export async function lostMemberSteps(environment: string, outputs: Outputs): Promise<Finding[]> {
  const members = await lostMembers(environment, outputs);
  return stepFor(members, {
    id: "member-lost",
    what: `the etcd cluster has a quorum without ${members.map(({ name }) => name).join(", ")}`,
    fix: "replaces these members",
    repair: () => replace(environment, urnsOf(members)),
  });
}

/**
 * The members that a cluster with a quorum works without: their data is lost or damaged. If such a member's script is
 * replaced, the member leaves the cluster and joins it again with an empty folder, and the others send it their data.
 */
async function lostMembers(environment: string, outputs: Outputs): Promise<LostMember[]> {
  const context = contextOf(environment, outputs);
  const members = membersOf(context);
  const states = await Promise.all(members.map(({ on }) => stateOf(environmentHost(context, on).session)));
  if (!states.includes("lost") || !states.includes("healthy")) return [];
  const { resources } = await readExport(environment);
  return members.flatMap(({ name }, index) => {
    const urn = memberScript(name, resources);
    return states[index] !== "lost" || urn === undefined ? [] : [{ name, urn }];
  });
}

/** Of a host that does not answer nothing is known: it may be off, or have another address, with all of its data. */
const stateOf = async (session: HostSession): Promise<"healthy" | "lost" | "unseen"> =>
  (await etcdHealthy(session)) ? "healthy" : (await session.read(["true"])) === undefined ? "unseen" : "lost";

/** The script of a member of the lab's cluster in a state. */
export const memberScript = (name: string, resources: readonly Resource[]): string | undefined =>
  resources.find((each) => each.urn.includes("EtcdMember$command:") && scriptNameOf(each) === `etcd-${name}`)?.urn;

import type { HostSession } from "./session.ts";
import { type SwarmNode, type SwarmSelf, swarmSelf } from "./swarm.ts";

/**
 * Describes whether a Docker engine participates in its swarm.
 *
 * - `member`: the engine is in a swarm
 * - `left`: the engine is in no swarm, because it left or lost its swarm data
 * - `locked`: the engine is a manager with autolock that has restarted, and waits for its key
 * - `error`: the engine has the data of a swarm node but cannot participate
 * - `unlisted`: the engine still reports a node ID, but the managers have removed that node
 * - `silent`: the engine does not respond
 */
export type Membership =
  | { readonly kind: "left" | "silent" | "locked" }
  | { readonly kind: "member" | "error" | "unlisted"; readonly self: SwarmSelf };

/**
 * Determines an engine's swarm membership by querying the engine itself, because the managers
 * notice changes only after a delay. `listed` is the managers' list of nodes, if that list is
 * available.
 */
export async function swarmMembership(
  session: HostSession,
  listed?: readonly Pick<SwarmNode, "id">[],
): Promise<Membership> {
  const self = await swarmSelf(session);
  if (!self) return { kind: "silent" };
  if (self.state === "inactive") return { kind: "left" };
  if (self.state === "locked") return { kind: "locked" };
  if (self.state === "error") return { kind: "error", self };
  const isUnlisted =
    self.nodeId !== "" && listed !== undefined && !listed.some(({ id }) => id === self.nodeId);
  return { kind: isUnlisted ? "unlisted" : "member", self };
}

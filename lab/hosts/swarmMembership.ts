import type { HostSession } from "./session.ts";
import { type SwarmNode, type SwarmSelf, swarmSelf } from "./swarm.ts";

/**
 * Whether an engine takes part in its swarm.
 *
 * - `member`: the engine is in a swarm
 * - `left`: the engine is in no swarm; it has left, or lost the data of the swarm
 * - `error`: the engine has the data of a node, and cannot take part
 * - `unlisted`: the managers have removed the node whose id the engine still reports
 * - `silent`: the engine does not answer
 */
export type Membership =
  | { readonly kind: "left" | "silent" }
  | { readonly kind: "member" | "error" | "unlisted"; readonly self: SwarmSelf };

/**
 * Asks the engine itself, because the managers notice a change late. `listed` are the managers'
 * nodes, if they are known.
 */
export async function swarmMembership(
  session: HostSession,
  listed?: readonly Pick<SwarmNode, "id">[],
): Promise<Membership> {
  const self = await swarmSelf(session);
  if (!self) return { kind: "silent" };
  if (self.state === "inactive") return { kind: "left" };
  if (self.state === "error") return { kind: "error", self };
  const isUnlisted =
    self.nodeId !== "" && listed !== undefined && !listed.some(({ id }) => id === self.nodeId);
  return { kind: isUnlisted ? "unlisted" : "member", self };
}

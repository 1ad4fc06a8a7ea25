import { abridged } from "../../internal/util/lists.ts";
import { meetsConstraints, type Node } from "./nodes.ts";

// A volume exists on one node, and a task on any other node would start with an empty volume.

export interface Evidence {
  /** The argument `dataNode`. */
  readonly chosen: string | undefined;
  /** The nodes that have the service's volumes or folders. A record names only one node. */
  readonly holders: readonly string[];
  /** The nodes that stay in the swarm. Undefined if nobody has asked the managers. */
  readonly nodes: readonly Node[] | undefined;
  /** The names of the nodes that this update takes out of the swarm. */
  readonly leavers: readonly string[];
  readonly constraints: readonly string[];
}

export type Decision =
  | { readonly problem: string }
  /** `node` is undefined if only the managers can tell. `left` are the holders that are given up. */
  | { readonly node: string | undefined; readonly left: readonly string[] };

/** Decides on which node a service with writable volumes or folders runs. */
export function decideDataNode(evidence: Evidence): Decision {
  const { chosen, holders, nodes, leavers, constraints } = evidence;
  const mayRunOn = (name: string): boolean => {
    const node = nodes?.find((each) => each.name === name);
    return !leavers.includes(name) && (!node || meetsConstraints(node, constraints));
  };
  if (chosen !== undefined) {
    if (!mayRunOn(chosen))
      return {
        problem: `dataNode ${chosen} is not a node of the swarm that meets the constraints`,
      };
    return { node: chosen, left: holders.includes(chosen) ? [] : holders };
  }
  const candidates = holders.filter(mayRunOn);
  if (candidates.length > 1) {
    const problem =
      `its volumes or folders are on several nodes: ${abridged(candidates)}. ` +
      `Choose the node whose data goes on, as with dataNode: ${JSON.stringify(candidates[0])}. ` +
      "If each node is meant to have its own data, set volumePerNode: true. Give a mount without data readOnly: true";
    return { problem };
  }
  if (candidates.length === 1) return { node: candidates[0], left: [] };
  const first = nodes?.find(({ name, isUsable }) => isUsable && mayRunOn(name));
  return { node: first?.name, left: holders };
}

/** What is known about a service's volumes and folders on one node. */
export interface Sighting {
  readonly name: string;
  readonly exists: boolean;
  readonly hasData: boolean;
  /** True if the managers remember a task that has mounted a store there. */
  readonly isUsed: boolean;
  readonly isRunning: boolean;
}

/** Returns the nodes with the best claim to have the data. A node with data comes first. */
export function holdersAmong(sightings: readonly Sighting[]): string[] {
  const existing = sightings
    .filter(({ exists }) => exists)
    .toSorted((one, other) => Number(other.hasData) - Number(one.hasData));
  const claims = [
    existing.filter(({ isRunning }) => isRunning),
    existing.filter(({ isUsed, hasData }) => isUsed && hasData),
    existing.filter(({ hasData }) => hasData),
    existing.filter(({ isUsed }) => isUsed),
    existing,
  ];
  return (claims.find((nodes) => nodes.length > 0) ?? []).map(({ name }) => name);
}

import { hostOf } from "../../../components/lib/util/nodeId.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import {
  type EnvironmentContext,
  type EnvironmentHost,
  namesOf,
} from "../../verify/findings/context.ts";
import { objectFaults } from "../../verify/findings/object.ts";
import { labelled } from "../terminal/table.ts";
import { type Explanation, explanation, faultRows } from "./format.ts";

/** An object that the user named. */
export interface FoundObject {
  readonly name: string;
  /**
   * Id of its node in the topology.
   * @default - it is not a node, so no path leads to it
   */
  readonly id?: string | undefined;
  /** Says what it is and what is wrong with it; probes of an address go to this TCP port. */
  readonly explain: (port?: number) => Promise<Explanation>;
}

/** Finds the object of a kind by its name on one of the hosts. */
export type Finder = (
  context: EnvironmentContext,
  hosts: readonly EnvironmentHost[],
  name: string,
) => Promise<FoundObject | undefined>;

/**
 * Searches each host for the object's possible names, then the state, which also covers unreachable
 * hosts.
 */
export const onHosts =
  (
    kind: TopologyNode["kind"],
    find: (
      context: EnvironmentContext,
      host: EnvironmentHost,
      names: readonly string[],
    ) => Promise<FoundObject | undefined>,
  ): Finder =>
  async (context, hosts, name) => {
    const names = namesOf(context, name);
    for (const host of hosts) {
      const found = await ifSeen(find(context, host, names));
      if (found) return found;
    }
    const node = context.outputs.topology.nodes.find(
      (each) =>
        each.kind === kind &&
        each.in !== undefined &&
        names.includes(each.name) &&
        hosts.some(({ on }) => on === hostOf(each.id)),
    );
    return node && { name, id: node.id, explain: () => explainMissing(context, node) };
  };

/** Explains an object that is in the state but was not found on any host. */
async function explainMissing(
  context: EnvironmentContext,
  { id, kind, name, lab }: TopologyNode,
): Promise<Explanation> {
  const faults = await objectFaults(context, { kind, name, on: hostOf(id) });
  const there = faults.some(({ level }) => level === "skipped")
    ? "cannot be inspected"
    : "is missing";
  const head = `${name} is a ${kind}${lab ? ` of the lab ${lab}` : ""}, and ${there}`;
  return explanation(faults, head, labelled(faultRows(faults)));
}

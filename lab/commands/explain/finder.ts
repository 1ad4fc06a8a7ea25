import { hostOf } from "../../../components/internal/index.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import {
  candidateObjectNames,
  type EnvironmentContext,
  type EnvironmentHost,
} from "../../verify/findings/context.ts";
import { objectFaults } from "../../verify/findings/object.ts";
import { labelled } from "../terminal/table.ts";
import { type Explanation, explanation, faultRows } from "./format.ts";

/** The container, network, host or other object that a `lab explain` argument refers to. */
export interface FoundObject {
  readonly name: string;
  /**
   * The id of the object's node in the environment's topology.
   * @default - the object is not a topology node, so it cannot be a packet's source or destination
   */
  readonly id?: string | undefined;
  /**
   * Describes the found object and its faults for `lab explain`. If the object's IP address is
   * probed, `port` is the TCP port to try.
   */
  readonly explain: (port?: number) => Promise<Explanation>;
}

/** Searches the given hosts for an object of one kind, such as a container, by name. */
export type Finder = (
  context: EnvironmentContext,
  hosts: readonly EnvironmentHost[],
  name: string,
) => Promise<FoundObject | undefined>;

/**
 * Builds a {@link Finder} that searches each host for an object by name, with and without the
 * environment's name prefix. The finder falls back to the Pulumi state, so it also finds objects
 * that are missing or on an unreachable host.
 */
export const finderOnHosts =
  (
    kind: TopologyNode["kind"],
    find: (
      context: EnvironmentContext,
      host: EnvironmentHost,
      names: readonly string[],
    ) => Promise<FoundObject | undefined>,
  ): Finder =>
  async (context, hosts, name) => {
    const names = candidateObjectNames(context, name);
    for (const host of hosts) {
      const found = await ignoreProbeError(find(context, host, names));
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

/** Explains an object that is recorded in the Pulumi state but was not found on any host. */
async function explainMissing(
  context: EnvironmentContext,
  { id, kind, name, lab }: TopologyNode,
): Promise<Explanation> {
  const faults = await objectFaults(context, { kind, name, on: hostOf(id) });
  const status = faults.some(({ level }) => level === "skipped")
    ? "cannot be inspected"
    : "is missing";
  const head = `${name} is a ${kind}${lab ? ` of the lab ${lab}` : ""}, and ${status}`;
  return explanation(faults, head, labelled(faultRows(faults)));
}

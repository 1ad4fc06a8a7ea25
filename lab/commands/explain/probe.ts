import { type Diagnosis, notProbed, reach } from "../../network/diagnosis/reach.ts";
import { pathEndpointOf } from "../../network/trace/ends.ts";
import type { EnvironmentContext } from "../../verify/findings/context.ts";
import { environmentNamespaceGraph } from "../../verify/findings/inventory.ts";

/**
 * Probes an IP address from the workstation. `owner` is the topology node id of the object that has
 * the address.
 */
export function probeFromWorkstation(
  context: EnvironmentContext,
  address: string,
  port: number | undefined,
  owner?: string,
): Promise<Diagnosis> {
  const graph = environmentNamespaceGraph(context);
  const probe = async () => {
    const netns = owner === undefined ? undefined : (await pathEndpointOf(graph, owner)).netns;
    return reach(graph, (await graph.hostNamespaces(context.here)).root, { address, port, netns });
  };
  return probe().catch(notProbed);
}

/** Returns the port on which a topology node listens, as recorded in the Pulumi state. */
export function servedPort(
  { outputs }: EnvironmentContext,
  id: string | undefined,
): number | undefined {
  const node = outputs.topology.nodes.find((each) => each.id === id);
  return Number.parseInt(node?.facts.listens ?? "", 10) || undefined;
}

import { type Diagnosis, notProbed, reach } from "../../network/diagnosis/reach.ts";
import { endAt } from "../../network/trace/ends.ts";
import type { EnvironmentContext } from "../../verify/findings/context.ts";
import { environmentNamespaceGraph } from "../../verify/findings/inventory.ts";

/** Probes an address from this host; `owner` is the id of the object that has it. */
export function fromHere(
  context: EnvironmentContext,
  address: string,
  port: number | undefined,
  owner?: string,
): Promise<Diagnosis> {
  const graph = environmentNamespaceGraph(context);
  const probe = async () => {
    const netns = owner === undefined ? undefined : (await endAt(graph, owner)).netns;
    return reach(graph, (await graph.hostNamespaces(context.here)).root, { address, port, netns });
  };
  return probe().catch(notProbed);
}

/** The port that an object serves according to the state. */
export const servedPort = (
  { outputs }: EnvironmentContext,
  id: string | undefined,
): number | undefined =>
  Number.parseInt(outputs.topology.nodes.find((node) => node.id === id)?.facts.listens ?? "", 10) ||
  undefined;

import { hostId, nodeId } from "../../../components/lib/util/nodeId.ts";
import type { NamespaceGraph } from "./namespaceGraph.ts";
import type { Hop } from "./path.ts";

/**
 * The id of the object that a hop belongs to in a picture. A bridge, its ports and a parent belong
 * to their network.
 */
export async function objectOf(
  graph: NamespaceGraph,
  hop: Hop,
  path: readonly Hop[],
): Promise<string> {
  const { kind, name, host } = hop.netns;
  if (kind !== "host") return nodeId(kind, name, host.on);
  const isParent = path.some(({ device }) => device.parent === hop.device.index);
  const network = isParent
    ? (await graph.hostNamespaces(host)).networks.find(
        ({ options }) => options.parent === hop.device.name,
      )
    : await graph.networkOf(hop);
  return network ? nodeId("network", network.name, host.on) : hostId(host.on);
}

/** What a hop is, and the kernel's entries for it. */
export function describeHop({
  device: { kind, master, state },
  entries,
  isTunnelled,
  flow,
}: Hop): string {
  const what = [kind, master && `port of ${master}`, state === "down" && "down"]
    .filter(Boolean)
    .join(", ");
  return [what, isTunnelled && `in UDP to ${flow.destination}:${flow.port}`, ...entries]
    .filter(Boolean)
    .join("; ");
}

import { hostId, nodeId } from "../../../components/internal/index.ts";
import type { NamespaceGraph } from "./namespaceGraph.ts";
import type { Hop } from "./path.ts";

/**
 * Returns the id of the topology node under which a diagram shows a hop. A bridge, the bridge's
 * ports and a macvlan or ipvlan parent are shown under their Docker network.
 */
export async function nodeIdOfHop(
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

/**
 * Describes a hop in one line: the interface's type and state, and the route, ARP, FDB and NAT
 * entries that apply.
 */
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

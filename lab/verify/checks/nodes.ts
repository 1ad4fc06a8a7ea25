import { withoutPrefix } from "../../../components/lib/cidr.ts";
import { hostOf } from "../../../components/lib/util/nodeId.ts";
import { fromHost, type Source } from "../../../stacks/checks/fields.ts";
import type { Topology, TopologyLink, TopologyNode } from "../../../stacks/topology/topology.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { HostSessions } from "../../hosts/session.ts";
import type { Path } from "../topology/paths.ts";

/** Where to run commands in a node's network namespace; undefined if it has no shell. */
export function sourceOf({ id, kind, name, in: inside }: TopologyNode): Source | undefined {
  const on = hostOf(id);
  if (kind === "host") return fromHost(on);
  if (kind === "container") return { container: name, on };
  return kind === "namespace" && inside !== undefined ? { namespace: name, on } : undefined;
}

/**
 * The destination address of a packet to a host, container or namespace on that path: the one on
 * the network that the packet comes from, if it has several. Undefined if it has none.
 */
export async function addressOn(
  topology: Topology,
  all: HostSessions,
  { hops }: Path,
  to: TopologyNode,
): Promise<string | undefined> {
  const node = (id: string | undefined) => topology.nodes.find((each) => each.id === id);
  const last = hops.findLast((hop) => hop.to === to.id);
  // The link from a network with a parent has no addresses; the parent's veth pair has them.
  const cable = [last?.link, ...topology.links].find(
    (link) => link?.kind === "veth" && [link.from, link.to].includes(to.id),
  );
  // From an internal network, a container reaches its host only at the address of that network's
  // bridge.
  const isFromInternal = node(last?.from)?.facts.internal !== undefined;
  if (to.facts.address !== undefined && !isFromInternal) return to.facts.address;
  if (to.kind === "namespace") return cable && endAddress(cable, to.id);
  if (to.kind === "container") return containerAddress(all, to, node(last?.from)?.name);
  if (last?.link) return endAddress(last.link, to.id);
  // A host with several bridges: the one that the packet comes from, or any.
  const isBridge = (each: TopologyNode) =>
    each.kind === "network" && each.in === to.id && each.facts.driver === "bridge";
  const bridge =
    node(last?.from)?.kind === "network" ? node(last?.from) : topology.nodes.find(isBridge);
  return (
    bridge &&
    (bridge.facts.gateway ?? (await all(hostOf(to.id)).networks()).get(bridge.name)?.gateway)
  );
}

const endAddress = ({ from, facts }: TopologyLink, id: string): string | undefined => {
  const address = from === id ? facts.fromAddress : facts.toAddress;
  return address === undefined ? undefined : withoutPrefix(address);
};

async function containerAddress(
  all: HostSessions,
  { id, name }: TopologyNode,
  network = "",
): Promise<string | undefined> {
  try {
    const { addresses = {} } = (await all(hostOf(id)).containers()).get(name) ?? {};
    return (addresses[network] ?? Object.values(addresses)[0]) || undefined;
  } catch (error) {
    if (error instanceof ProbeError) return undefined;
    throw error;
  }
}

import { hostOf, withoutPrefix } from "../../../components/internal/index.ts";
import { fromHost, type Source } from "../../../stacks/checks/fields.ts";
import type { Topology, TopologyLink, TopologyNode } from "../../../stacks/topology/topology.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { HostSessions } from "../../hosts/session.ts";
import type { Path } from "../topology/paths.ts";

/**
 * Returns the host, container or network namespace in which to run commands for a topology node.
 * Returns undefined for a node that cannot run commands, such as a network or a port.
 */
export function sourceOf({ id, kind, name, in: inside }: TopologyNode): Source | undefined {
  const on = hostOf(id);
  if (kind === "host") return fromHost(on);
  if (kind === "container") return { container: name, on };
  return kind === "namespace" && inside !== undefined ? { namespace: name, on } : undefined;
}

/**
 * Returns the destination address for a packet that follows a path to a host, container or
 * namespace. If the destination has several addresses, picks the address on the network that the
 * packet arrives from. Returns undefined if the destination has no address.
 */
export async function destinationAddressOnPath(
  topology: Topology,
  sessions: HostSessions,
  { hops }: Path,
  to: TopologyNode,
): Promise<string | undefined> {
  const node = (id: string | undefined) => topology.nodes.find((each) => each.id === id);
  const lastHop = hops.findLast((hop) => hop.to === to.id);
  const previous = node(lastHop?.from);
  // If the packet's last hop comes from a network with a parent interface, such as macvlan, that
  // topology link records no addresses. Fall back to the veth pair between the parent interface and
  // the destination, which does record addresses.
  const vethPair = [lastHop?.link, ...topology.links].find(
    (link) => link?.kind === "veth" && [link.from, link.to].includes(to.id),
  );
  // A container on an internal network can reach its host only at the address of that network's
  // bridge.
  const isFromInternal = previous?.facts.internal !== undefined;
  if (to.facts.address !== undefined && !isFromInternal) return to.facts.address;
  if (to.kind === "namespace") return vethPair && endAddress(vethPair, to.id);
  if (to.kind === "container") return containerAddress(sessions, to, previous?.name);
  if (lastHop?.link) return endAddress(lastHop.link, to.id);
  // A host has one address on each Docker bridge. Use the bridge that the packet arrives from, or
  // else any bridge of the host.
  const isBridge = (each: TopologyNode) =>
    each.kind === "network" && each.in === to.id && each.facts.driver === "bridge";
  const bridge = previous?.kind === "network" ? previous : topology.nodes.find(isBridge);
  if (!bridge) return undefined;
  if (bridge.facts.gateway !== undefined) return bridge.facts.gateway;
  const networks = await sessions(hostOf(to.id)).networks();
  return networks.get(bridge.name)?.gateway;
}

const endAddress = ({ from, facts }: TopologyLink, id: string): string | undefined => {
  const address = from === id ? facts.fromAddress : facts.toAddress;
  return address === undefined ? undefined : withoutPrefix(address);
};

async function containerAddress(
  sessions: HostSessions,
  { id, name }: TopologyNode,
  network = "",
): Promise<string | undefined> {
  const containers = await ignoreProbeError(sessions(hostOf(id)).containers());
  const { addresses = {} } = containers?.get(name) ?? {};
  return (addresses[network] ?? Object.values(addresses)[0]) || undefined;
}

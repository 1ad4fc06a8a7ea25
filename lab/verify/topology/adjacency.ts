import { GWBRIDGE } from "../../../components/internal/index.ts";
import { INTERFACE_LINKS } from "../../../stacks/topology/parts.ts";
import type { Topology, TopologyLink, TopologyNode } from "../../../stacks/topology/topology.ts";

export interface Hop {
  readonly from: string;
  readonly to: string;
  /**
   * The topology link that the packet crosses, in either direction. Undefined if a host's kernel
   * forwards the packet.
   */
  readonly link: TopologyLink | undefined;
  /** Tells the user how the packet makes this hop, for example "veth pair to docker0". */
  readonly by: string;
}

/**
 * A network stack (the network namespace of a host, a container or `ip netns`) that a given stack
 * can reach directly, without a router in between.
 */
export interface Neighbour {
  /** The id of the topology node that owns the neighbouring network stack. */
  readonly stack: string;
  readonly hops: readonly Hop[];
  /**
   * The first bridge that a packet crosses to reach the neighbouring network stack. Undefined if a
   * veth pair joins the two stacks directly.
   */
  readonly bridge: TopologyNode | undefined;
  /** True if this neighbour is the default gateway of the network stack that reaches it. */
  readonly router: boolean;
}

/**
 * Tells which network stacks (hosts, containers and network namespaces) of a topology can reach
 * each other directly, and by which hops.
 */
export interface Adjacency {
  /** Returns the topology node with the given id. Throws if the node does not exist. */
  readonly node: (id: string) => TopologyNode;
  /**
   * Returns the id of the topology node that owns the network stack of a container, namespace or
   * host. A container with `--network host` uses its host's stack. A practice node appears as both
   * a container and a host, and the host node owns the stack.
   */
  readonly stackOf: (id: string) => string;
  /**
   * Returns the hops from a topology node to the node that owns its network stack, for example from
   * a `--network host` container to the host. The list is empty if the node has its own stack.
   */
  readonly toStack: (id: string) => readonly Hop[];
  /**
   * Returns the hops from the node that owns a network stack to the given node that uses the stack,
   * for example from a host to its `--network host` container. The reverse of `toStack`.
   */
  readonly fromStack: (id: string) => readonly Hop[];
  readonly neighbours: (stack: string) => readonly Neighbour[];
}

/**
 * Returns a name for a network's bridge in messages: the interface name if the topology records a
 * fixed name, otherwise "the bridge of NETWORK".
 */
export const bridgeOf = ({ name, facts }: TopologyNode): string =>
  facts.interface ?? `the bridge of ${name}`;

export function adjacencyOf({ nodes, links }: Topology): Adjacency {
  const byId = new Map(nodes.map((each) => [each.id, each]));
  const node = (id: string): TopologyNode => {
    const found = byId.get(id);
    if (!found) throw new Error(`there is no node ${id} in the topology`);
    return found;
  };
  const linksOf = (kind: TopologyLink["kind"], id: string) =>
    links.filter((link) => link.kind === kind && (link.from === id || link.to === id));
  const interfaceLinksOf = (id: string) => INTERFACE_LINKS.flatMap((kind) => linksOf(kind, id));
  const otherEnd = ({ from, to }: TopologyLink, id: string) => node(from === id ? to : from);

  const hostIn = (id: string) => nodes.find((each) => each.kind === "host" && each.in === id);
  const shared = (id: string) => links.find(({ kind, from }) => kind === "shares" && from === id);
  const stackOf = (id: string): string => {
    const owner = shared(id)?.to;
    return hostIn(id)?.id ?? (owner === undefined ? id : stackOf(owner));
  };
  const toStack = (id: string): Hop[] => {
    const stack = stackOf(id);
    const link = shared(id);
    const self = node(id);
    const { name } = node(stack);
    const by = link
      ? `${self.name} has the network namespace of ${name}`
      : `the container ${self.name} is the host ${name}, a practice node`;
    return stack === id ? [] : [{ from: id, to: stack, link, by }];
  };
  const fromStack = (id: string): Hop[] =>
    toStack(id).map((hop) => ({ ...hop, from: hop.to, to: hop.from }));

  /**
   * Returns the network stacks that are attached to a bridge, each with the hops from the bridge.
   * Containers cannot reach each other through docker_gwbridge, so that bridge has no members.
   */
  const members = (bridge: TopologyNode) =>
    (bridge.name === GWBRIDGE ? [] : interfaceLinksOf(bridge.id)).map((link) => {
      const end = otherEnd(link, bridge.id);
      const by =
        link.kind === "veth"
          ? `veth pair from ${bridgeOf(bridge)} to ${end.name}`
          : `LAN of ${bridge.facts.parent}`;
      return {
        stack: stackOf(end.id),
        hops: [{ from: bridge.id, to: end.id, link, by }, ...toStack(end.id)],
      };
    });
  /**
   * Returns the network stacks that are attached to an overlay network's bridges on other hosts.
   */
  const remoteMembers = (bridge: TopologyNode) =>
    linksOf("vxlan", bridge.id).flatMap((link) => {
      const far = otherEnd(link, bridge.id);
      const by = `VXLAN tunnel to ${node(far.in ?? "").name}, in UDP packets to port 4789`;
      const tunnel = { from: bridge.id, to: far.id, link, by };
      return members(far).map(({ stack, hops }) => ({ stack, hops: [tunnel, ...hops] }));
    });

  /**
   * Returns the host that has a bridge network, as a direct neighbour of the network's containers.
   * The host is their default gateway, unless the network is internal. Returns an empty list for
   * any driver other than bridge.
   */
  const routers = (before: readonly Hop[], bridge: TopologyNode): Neighbour[] => {
    if (bridge.facts.driver !== "bridge") return [];
    const { id, name } = node(bridge.in ?? "");
    const { gateway } = bridge.facts;
    const by = `the address of that bridge${gateway ? `, ${gateway},` : ""} belongs to ${name}`;
    const hops = [...before, { from: bridge.id, to: id, link: undefined, by }];
    return [{ stack: id, hops, bridge, router: bridge.facts.internal === undefined }];
  };

  const byInterface = (stack: string, id: string): Neighbour[] =>
    interfaceLinksOf(id).flatMap((link): Neighbour[] => {
      const other = otherEnd(link, id);
      const inside = id === stack ? [] : fromStack(id);
      if (other.kind !== "network") {
        const hop = { from: id, to: other.id, link, by: `veth pair to ${other.name}` };
        const hops = [...inside, hop, ...toStack(other.id)];
        return [{ stack: stackOf(other.id), hops, bridge: undefined, router: false }];
      }
      const by =
        link.kind === "veth"
          ? `veth pair to ${bridgeOf(other)}`
          : `${link.kind} interface on ${other.facts.parent}`;
      const before = [...inside, { from: id, to: other.id, link, by }];
      const others = [...members(other), ...remoteMembers(other)].map(
        ({ stack, hops }): Neighbour => ({
          stack,
          hops: [...before, ...hops],
          bridge: other,
          router: false,
        }),
      );
      return [...others, ...routers(before, other)];
    });

  /** Returns the network stacks that a host reaches through the routes to its bridge networks. */
  const byRoute = ({ id, name }: TopologyNode): Neighbour[] =>
    nodes
      .filter((each) => each.kind === "network" && each.in === id && each.facts.driver === "bridge")
      .flatMap((bridge) => {
        const subnet = bridge.facts.subnet ?? "the subnet of that network";
        const by = `the routing table of ${name}: ${subnet} is on ${bridgeOf(bridge)}`;
        const first = { from: id, to: bridge.id, link: undefined, by };
        return members(bridge).map(({ stack, hops }) => ({
          stack,
          hops: [first, ...hops],
          bridge,
          router: false,
        }));
      });

  /**
   * The hosts that the environment did not create. These hosts are assumed to reach each other over
   * an existing network.
   */
  const hosts = nodes.filter((each) => each.kind === "host" && each.in === undefined);
  const byLan = ({ id, name }: TopologyNode): Neighbour[] =>
    hosts.map((other) => {
      const by = `the network that ${name} and ${other.name} are on`;
      return {
        stack: other.id,
        hops: [{ from: id, to: other.id, link: undefined, by }],
        bridge: undefined,
        router: false,
      };
    });

  const neighbours = (stack: string): Neighbour[] => {
    const self = node(stack);
    const found = byInterface(stack, stack);
    if (self.kind === "host") {
      if (self.in !== undefined) found.push(...byInterface(stack, self.in));
      found.push(...byRoute(self));
    }
    if (hosts.includes(self)) found.push(...byLan(self));
    return found.filter((each) => each.stack !== stack);
  };
  return { node, stackOf, toStack, fromStack, neighbours };
}

import { driverWithArticle, GWBRIDGE, overlap } from "../../../components/internal/index.ts";
import type { Topology, TopologyNode } from "../../../stacks/topology/topology.ts";
import { type Adjacency, adjacencyOf, bridgeOf, type Hop, type Neighbour } from "./adjacency.ts";

/** A path on which packets reach their destination, and replies return. */
export interface OpenPath {
  readonly blocked?: undefined;
  readonly hops: readonly Hop[];
}

export interface BlockedPath {
  /** The reason why the path is blocked, as a sentence without a full stop. */
  readonly blocked: string;
  /** The hops that the packet makes before the path is blocked. */
  readonly hops: readonly Hop[];
  /** The id of the last topology node that the packet reaches. */
  readonly at: string;
  /**
   * True if the packet may reach a different machine with the target's address, because the packet
   * follows a default route or stays on a network with the same subnet.
   */
  readonly astray: boolean;
}

export type Path = OpenPath | BlockedPath;

/**
 * Predicts a packet's path between two topology nodes from the forwarding rules of Docker and the
 * kernel, without inspecting any host. A network node stands for the host's address on the
 * network's bridge. An etcd member stands for the member's host, and a port for the container that
 * publishes the port. Throws if either node does not exist.
 */
export function pathBetween(topology: Topology, from: string, to: string): Path {
  const adjacency = adjacencyOf(topology);
  const start = adjacency.node(from);
  const end = adjacency.node(to);
  if (from === to) return { hops: [] };
  const mappingOf = portMappingsOf(topology);
  if (start.kind === "port") {
    const hop = mappingOf(start);
    if (hop?.to === to) return { hops: [hop] };
    const destination = hop ? adjacency.node(hop.to).name : "no container";
    const blocked = `the port ${start.name} leads to ${destination} and nowhere else`;
    return { blocked, hops: [], at: from, astray: false };
  }
  if (end.kind === "port") return toPort(adjacency, start, end, mappingOf(end));
  const path = walk(adjacency, placeOf(start), placeOf(end));
  // A practice node appears in the topology as both a container and a host. If the path starts or
  // ends at a practice node, trim the path to whichever of the two the caller named.
  const departure = path.hops.findLastIndex((hop) => hop.from === from);
  const hops = path.hops.slice(Math.max(0, departure));
  const arrived = hops.findIndex((hop) => hop.to === to);
  return arrived < 0 ? { ...path, hops } : { hops: hops.slice(0, arrived + 1) };
}

function placeOf({ id, kind, in: host }: TopologyNode): string {
  const standsForHost = kind === "network" || kind === "member";
  return standsForHost ? (host ?? id) : id;
}

/** Returns a function that finds the hop from a published port to the port's container. */
const portMappingsOf =
  ({ links }: Topology) =>
  ({ id, name }: TopologyNode): Hop | undefined => {
    const link = links.find(({ kind, from }) => kind === "publish" && from === id);
    const by = `port mapping ${name}${link?.facts.port ? ` -> ${link.facts.port}` : ""}`;
    return link && { from: id, to: link.to, link, by };
  };

function toPort(
  adjacency: Adjacency,
  start: TopologyNode,
  port: TopologyNode,
  mapping: Hop | undefined,
): Path {
  const host = adjacency.node(port.in ?? "");
  const address = port.facts.address ?? port.name;
  const toHost = walk(adjacency, placeOf(start), host.id);
  if (toHost.blocked !== undefined) return toHost;
  if (address.startsWith("127.") && adjacency.stackOf(placeOf(start)) !== host.id) {
    const blocked = `${port.name} is a loopback address: only ${host.name} itself reaches it`;
    return { ...toHost, blocked, at: host.id, astray: false };
  }
  const hop = {
    from: host.id,
    to: port.id,
    link: undefined,
    by: `${port.name} is an address of ${host.name}`,
  };
  const hops = [...toHost.hops, hop];
  if (mapping) hops.push(mapping);
  return { hops };
}

/** Finds the path between two network stacks, through as many routers as needed. */
function walk(adjacency: Adjacency, from: string, to: string): Path {
  const target = adjacency.node(adjacency.stackOf(to));
  const goals = adjacency.neighbours(target.id);
  const hops: Hop[] = [...adjacency.toStack(from)];
  let stack = adjacency.node(adjacency.stackOf(from));
  let entry: TopologyNode | undefined;
  while (stack !== target) {
    const ways = adjacency.neighbours(stack.id);
    const way = ways.find((each) => each.stack === target.id) ?? ways.find(({ router }) => router);
    const obstacle = obstacleAt(adjacency, { stack, target, entry, ways, way, goals });
    if (obstacle) return { ...obstacle, hops, at: stack.id };
    const [first, ...rest] = way?.hops ?? [];
    // A host applies NAT to a packet that arrives on a Docker bridge and is forwarded to a network
    // outside the host's Docker engine.
    if (first) hops.push(entry ? masqueraded(first, stack) : first, ...rest);
    entry = way?.bridge;
    stack = adjacency.node(way?.stack ?? "");
  }
  return { hops: [...hops, ...adjacency.fromStack(to)] };
}

const masqueraded = (hop: Hop, { name }: TopologyNode): Hop => ({
  ...hop,
  by: `NAT: MASQUERADE to the address of ${name}, and ${hop.by}`,
});

/**
 * One stage of a packet's predicted path: the network stack (host, container or namespace) that the
 * packet has reached, and where the packet can go from there.
 */
interface Stage {
  readonly stack: TopologyNode;
  readonly target: TopologyNode;
  /** The bridge on which the packet arrived at the network stack that it is now in. */
  readonly entry: TopologyNode | undefined;
  /** The network stacks that the packet can reach next, without a router in between. */
  readonly ways: readonly Neighbour[];
  /** The packet's next hop: the target if that is a neighbour, otherwise the default gateway. */
  readonly way: Neighbour | undefined;
  /** The network stacks that the packet's destination can reach without a router in between. */
  readonly goals: readonly Neighbour[];
}

/**
 * Returns the reason why a packet cannot continue from the current network stack, or undefined if
 * the packet can continue.
 */
function obstacleAt(
  adjacency: Adjacency,
  stage: Stage,
): Omit<BlockedPath, "hops" | "at"> | undefined {
  const { stack, target, entry, ways, way, goals } = stage;
  const dropped = (blocked: string) => ({ blocked, astray: false });
  if (ways.length === 0) return dropped(unconnectedReason(stack));
  if (goals.length === 0) return dropped(unconnectedReason(target));
  const bridge = way?.bridge;
  if (entry && bridge && entry !== bridge && entry.in === bridge.in) {
    const chains = `the DOCKER-ISOLATION chains of ${stack.name}`;
    return dropped(`${chains} drop packets from ${bridgeOf(entry)} to ${bridgeOf(bridge)}`);
  }
  if (way?.stack === target.id) return undefined;
  const parent = parentBetween(stack, goals) ?? parentBetween(target, ways);
  if (parent && way === undefined) {
    const { driver, parent: name } = parent.facts;
    return dropped(
      `a host and the containers of ${driverWithArticle(driver)} network cannot ` +
        `reach each other through the parent ${name}`,
    );
  }
  const isInternalOnly =
    stack.kind !== "host" && ways.every(({ bridge }) => bridge?.facts.internal !== undefined);
  if (isInternalOnly)
    return dropped(`${stack.name} is on internal networks only, which have no way out`);
  const overlapping = target.kind === "host" ? undefined : overlappingNetwork(goals, ways);
  if (overlapping)
    return {
      blocked: `${stack.name} looks for the address on its own network ${overlapping}`,
      astray: true,
    };
  if (way) return undefined;
  const names = (all: readonly string[]) => [...new Set(all)].join(" and ");
  if (stack.kind === "namespace") {
    const peers = names(ways.map((each) => adjacency.node(each.stack).name));
    return dropped(
      `${stack.name} has no default route: its veth pair leads to ${peers} and no further`,
    );
  }
  const places = goals.flatMap(({ bridge }) => {
    if (bridge?.name === GWBRIDGE) return [];
    return bridge
      ? `the network ${bridge.name} of ${adjacency.node(bridge.in ?? "").name}`
      : `the veth pair of ${target.name}`;
  });
  return { blocked: `no route of ${stack.name} leads to ${names(places)}`, astray: true };
}

/**
 * Returns a network of the given host that has a parent interface, such as a macvlan network, and
 * through which one of the neighbouring network stacks in `others` is reached. Returns undefined if
 * no network matches.
 */
const parentBetween = (
  { id }: TopologyNode,
  others: readonly Neighbour[],
): TopologyNode | undefined =>
  others.find(({ bridge }) => bridge?.facts.parent !== undefined && bridge.in === id)?.bridge;

function unconnectedReason({ kind, name }: TopologyNode): string {
  if (kind === "host") return `no network of the environment leads to ${name}`;
  return kind === "container"
    ? `${name} is on the network none: it has no interface but lo`
    : `no veth pair leads to the namespace ${name}: it has no interface but lo`;
}

/**
 * Returns the name of a network next to the packet's current position whose subnet overlaps that of
 * a different network, on which the packet's destination is. Returns undefined if no subnets
 * overlap.
 */
function overlappingNetwork(
  goals: readonly Neighbour[],
  ways: readonly Neighbour[],
): string | undefined {
  const bridges = (all: readonly Neighbour[]) => all.flatMap(({ bridge }) => bridge ?? []);
  const clash = (a: TopologyNode, b: TopologyNode) =>
    a.facts.subnet && b.facts.subnet ? overlap(a.facts.subnet, b.facts.subnet) : a.name === b.name;
  return bridges(ways).find((own) =>
    bridges(goals).some((other) => own.id !== other.id && clash(own, other)),
  )?.name;
}

import {
  hostOf,
  isInside,
  networkOf,
  parseNodeId,
  withoutPrefix,
} from "../../../components/internal/index.ts";
import { type Container, publishedPorts } from "../../hosts/containers.ts";
import type { Netns } from "../../hosts/netns.ts";
import { needsRoot } from "../../hosts/netnsExec.ts";
import { keepsContainersApart } from "../../hosts/networks.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { requireRunningContainer } from "../../hosts/required.ts";
import { hostIn } from "../inventory.ts";
import type { NamespaceGraph } from "./namespaceGraph.ts";
import { flowOf, type Path } from "./path.ts";
import { proxiedFlow, trace } from "./trace.ts";

/** The sender or receiver at one end of a path: a container, a host or a network namespace. */
export interface PathEndpoint {
  /**
   * The endpoint's id in the topology's format, `KIND:NAME[@HOST]`, even if the endpoint belongs to
   * no environment's topology.
   */
  readonly id: string;
  readonly name: string;
  readonly netns: Netns;
  readonly container?: Container;
}

export interface Destination {
  /** The IP address to send packets to. Undefined if the target has no address. */
  readonly address: string | undefined;
  /** The port on the host. Set only if the target is reached through a published port. */
  readonly port?: number | undefined;
}

/**
 * Returns the endpoint for a topology node id. A network, a published port and an etcd member use
 * the namespace of their host.
 */
export async function pathEndpointOf(graph: NamespaceGraph, id: string): Promise<PathEndpoint> {
  const { kind, name } = parseNodeId(id);
  const host = hostIn(graph.inventory, hostOf(id));
  if (kind === "container") {
    const container = await requireRunningContainer(host.session, name);
    return { id, name, container, netns: await graph.ofContainer(host, container) };
  }
  const { root, all } = await graph.hostNamespaces(host);
  if (kind !== "namespace") return { id, name: name || host.name, netns: root };
  const netns = all.find((each) => each.kind === kind && each.name === name);
  if (netns) return { id, name, netns };
  throw new ProbeError(
    needsRoot(host.session)
      ? `only root can enter the network namespace ${name}`
      : `there is no network namespace ${name}`,
  );
}

const addressesOf = ({ interfaces }: Netns): string[] =>
  interfaces.flatMap(({ name, addresses }) => (name === "lo" ? [] : addresses));

/**
 * Returns the names of the Docker networks that two containers share, with enable_icc=false
 * networks last. Local networks on different hosts do not count, even if they have the same name.
 */
export async function sharedNetworks(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
): Promise<string[]> {
  const [fromAddresses, toAddresses] = [from, to].map(({ kind, containers }) =>
    kind === "container" ? containers[0]?.addresses : undefined,
  );
  const { networks } = await graph.hostNamespaces(from.host);
  const openFirst = networks.toSorted(
    (a, b) => Number(keepsContainersApart(a)) - Number(keepsContainersApart(b)),
  );
  if (!fromAddresses || !toAddresses) return [];
  return openFirst
    .filter(({ name, driver }) => driver !== "null" && name in fromAddresses && name in toAddresses)
    .filter(({ scope }) => from.host === to.host || scope !== "local")
    .map(({ name }) => name);
}

/**
 * Returns the address, and the published port if one is needed, that the endpoint `from` uses to
 * reach the endpoint `to`.
 */
export async function destinationBetween(
  graph: NamespaceGraph,
  from: PathEndpoint,
  to: PathEndpoint,
): Promise<Destination> {
  const { kind, name } = parseNodeId(to.id);
  if (kind === "network") {
    const network = (await graph.hostNamespaces(to.netns.host)).networks.find(
      (each) => each.name === name,
    );
    if (network?.driver === "bridge") return { address: network.gateway };
    throw new ProbeError(
      `the host has no address on the network ${name}; name one of its containers`,
    );
  }
  if (kind === "port") {
    const [address = "", port] = name.split(":");
    return aimAtPort(graph, from.netns, to.netns, address, Number(port));
  }
  const address = await nearestAddress(graph, from.netns, to.netns);
  const [published] = to.container ? publishedPorts(to.container) : [];
  const { root } = await graph.hostNamespaces(to.netns.host);
  if (!published || address === undefined || from.netns === root || from.netns.kind === "container")
    return { address };
  const direct = await trace(graph, from.netns, { protocol: "icmp", destination: address });
  return direct.at === to.netns
    ? { address }
    : aimAtPort(graph, from.netns, root, published.address, published.port);
}

async function aimAtPort(
  graph: NamespaceGraph,
  from: Netns,
  host: Netns,
  address: string,
  port: number,
): Promise<Destination> {
  const isUsable = address !== "0.0.0.0" && (from === host || !address.startsWith("127."));
  return { address: isUsable ? address : await nearestAddress(graph, from, host), port };
}

/**
 * Returns the IP address that the namespace `from` would use to reach the namespace `to`. For a
 * container, prefers the address in the engine's records, as Docker's DNS server does.
 */
export async function nearestAddress(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
): Promise<string | undefined> {
  if (from === to) return "127.0.0.1";
  const recorded = to.kind === "container" ? (to.containers[0]?.addresses ?? {}) : {};
  const [shared] = await sharedNetworks(graph, from, to);
  if (shared !== undefined) return recorded[shared];
  if (to.kind === "container" && from.host !== to.host)
    return Object.values(recorded).find(Boolean);
  const known =
    to.kind === "host" ? graph.inventory.declarations?.addressOf(to.host.on) : undefined;
  if (known !== undefined) return known;
  const { root, networks } = await graph.hostNamespaces(from.host);
  if (to === root && from.interfaces.length === 0)
    return networks.find(({ name }) => name in (from.containers[0]?.addresses ?? {}))?.gateway;
  // Prefer a target address that shares a subnet with the sender. If the target is on another host,
  // use the subnets of the sender's host, and skip addresses that this host also has. Every
  // engine's docker0 has the same subnet, so the target's docker0 address would lead to the wrong
  // host.
  const near = from.host === to.host ? addressesOf(from) : addressesOf(root);
  const all = [...Object.values(recorded).filter(Boolean), ...addressesOf(to).map(withoutPrefix)];
  const distinct = all.filter((each) => !near.map(withoutPrefix).includes(each));
  return (
    distinct.find((each) => near.some((own) => isInside(networkOf(own), each))) ??
    distinct[0] ??
    all[0]
  );
}

/**
 * True if the path leads somewhere other than the intended namespace `to`. Callers send no probes
 * along such a path.
 */
export function isMisrouted({ ending, at, hops, translations }: Path, to: Netns): boolean {
  if (ending === "delivered") return at !== to && !translations.some(({ netns }) => netns === to);
  // A correct path can also end outside the namespaces that can be inspected: between two hosts, or
  // if the user is not root. Such a path is not misrouted if it leaves in a VXLAN tunnel, or if its
  // target is a host and its last route uses no gateway.
  const last = hops.findLast(({ route }) => route);
  return (
    ending === "leaves" &&
    !last?.isTunnelled &&
    !(to.kind === "host" && last?.route?.gateway === undefined)
  );
}

/**
 * Traces the path between two endpoints, including the second connection that docker-proxy may
 * open. Returns undefined if the target has no address.
 */
export async function traceBetween(
  graph: NamespaceGraph,
  from: PathEndpoint,
  to: PathEndpoint,
): Promise<Path | undefined> {
  const { address, port } = await destinationBetween(graph, from, to);
  if (address === undefined) return undefined;
  const path = await trace(graph, from.netns, flowOf(address, { port }));
  const proxied = await proxiedFlow(path);
  if (!proxied) return path;
  const rest = await trace(graph, path.at, proxied.flow);
  const translations = [
    ...path.translations,
    { netns: path.at, before: path.flow, after: rest.flow },
  ];
  return { ...rest, hops: [...path.hops, ...rest.hops], translations };
}

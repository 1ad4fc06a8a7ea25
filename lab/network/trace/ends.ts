import { isInside, networkOf, withoutPrefix } from "../../../components/lib/cidr.ts";
import { hostOf, parseNodeId } from "../../../components/lib/util/nodeId.ts";
import { type Container, publishedPorts } from "../../hosts/containers.ts";
import type { Netns } from "../../hosts/netns.ts";
import { needsRoot } from "../../hosts/netnsExec.ts";
import { keepsContainersApart } from "../../hosts/networks.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { running } from "../../hosts/required.ts";
import { hostIn } from "../inventory.ts";
import type { NamespaceGraph } from "./namespaceGraph.ts";
import type { Flow, Path } from "./path.ts";
import { proxiedFlow, trace } from "./trace.ts";

/** An object that sends or receives packets. */
export interface PathEndpoint {
  /** As in a topology, whether or not the object is in one. */
  readonly id: string;
  readonly name: string;
  readonly netns: Netns;
  readonly container?: Container;
}

export interface Destination {
  /** Undefined if the object has none. */
  readonly address: string | undefined;
  /** Set for a published port. */
  readonly port?: number | undefined;
}

/** Finds the namespace of an object. A network, a port and an etcd member stand for their host. */
export async function endAt(graph: NamespaceGraph, id: string): Promise<PathEndpoint> {
  const { kind, name } = parseNodeId(id);
  const host = hostIn(graph.inventory, hostOf(id));
  if (kind === "container") {
    const container = await running(host.session, name);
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
 * The Docker networks that two containers have in common, with those that let them talk first.
 * Local ones of two hosts only share a name.
 */
export async function sharedNetworks(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
): Promise<string[]> {
  const [one, other] = [from, to].map(({ kind, containers }) =>
    kind === "container" ? containers[0]?.addresses : undefined,
  );
  const { networks } = await graph.hostNamespaces(from.host);
  const openFirst = networks.toSorted(
    (a, b) => Number(keepsContainersApart(a)) - Number(keepsContainersApart(b)),
  );
  return openFirst.flatMap(({ name, scope, driver }) =>
    driver !== "null" &&
    one &&
    other &&
    name in one &&
    name in other &&
    (from.host === to.host || scope !== "local")
      ? name
      : [],
  );
}

/** Where one object sends packets that are meant for another. */
export async function aimAt(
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
 * The address of a namespace that another one would use. For a container the engine's record
 * counts, as in its DNS.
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
  // Every engine has a docker0 with the same subnet.
  const near = from.host === to.host ? addressesOf(from) : addressesOf(root);
  const all = [...Object.values(recorded).filter(Boolean), ...addressesOf(to).map(withoutPrefix)];
  const distinct = all.filter((each) => !near.map(withoutPrefix).includes(each));
  return (
    distinct.find((each) => near.some((own) => isInside(networkOf(own), each))) ??
    distinct[0] ??
    all[0]
  );
}

export const flowTo = (destination: string, port?: number): Flow => ({
  protocol: port === undefined ? "icmp" : "tcp",
  destination,
  port,
});

/** Whether packets for an object would go to somebody else. They are then not sent. */
export function isAstray({ ending, at, hops, translations }: Path, to: Netns): boolean {
  if (ending === "delivered") return at !== to && !translations.some(({ netns }) => netns === to);
  // Between hosts, or without root, parts of a correct path are not visible.
  const last = hops.findLast(({ route }) => route);
  return (
    ending === "leaves" &&
    !last?.isTunnelled &&
    !(to.kind === "host" && last?.route?.gateway === undefined)
  );
}

/**
 * The path between two objects, also through docker-proxy; undefined if the second has no address.
 */
export async function traceBetween(
  graph: NamespaceGraph,
  from: PathEndpoint,
  to: PathEndpoint,
): Promise<Path | undefined> {
  const { address, port } = await aimAt(graph, from, to);
  if (address === undefined) return undefined;
  const path = await trace(graph, from.netns, flowTo(address, port));
  const proxied = await proxiedFlow(path);
  if (!proxied) return path;
  const rest = await trace(graph, path.at, proxied.flow);
  const translations = [
    ...path.translations,
    { netns: path.at, before: path.flow, after: rest.flow },
  ];
  return { ...rest, hops: [...path.hops, ...rest.hops], translations };
}

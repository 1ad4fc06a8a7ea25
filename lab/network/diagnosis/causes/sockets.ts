import { isIPv4, isIPv6 } from "node:net";
import type { Socket } from "../../../../components/internal/index.ts";
import {
  type Advice,
  bracketedIpv6,
  type Finding,
  markAsDeliberate,
  markAsGuess,
  problem,
  type Shell,
  sh,
  withHostInFixes,
} from "../../../../components/internal/index.ts";
import { type Container, publishedPorts } from "../../../hosts/containers.ts";
import { listensOnAddress, socketsIn, socketsOfContainers } from "../../../hosts/listeners.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import type { ObservedHost } from "../../../hosts/session.ts";
import { stoppedFaults } from "../../faults/containerState.ts";
import { nearestAddress } from "../../trace/ends.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { type Flow, isLoopback, type Path } from "../../trace/path.ts";
import { extraPortAdvice, listenAddressAdvice, publishPortAdvice } from "../exposingFixes.ts";
import { firstFindingsOf } from "../firstOf.ts";
import { staleNamespaceFaultsOfJoiners } from "./joined.ts";
import { connectAdvice, targetFor } from "./targets.ts";

/** Returns the listening sockets of a network namespace, or undefined if they cannot be read. */
async function socketsOf(
  { host: { session }, kind, inode, enter, containers: [owner] }: Netns,
  protocol: string,
): Promise<Socket[] | undefined> {
  if (kind === "container" && owner && inode === undefined) {
    const seen = owner.running
      ? (await socketsOfContainers(session, [owner], protocol)).get(owner)
      : [];
    if (seen) return seen;
  }
  return ignoreProbeError(socketsIn(session, enter, protocol));
}

const containersOn = async ({ session }: ObservedHost): Promise<Container[]> =>
  [...((await ignoreProbeError(session.containers()))?.values() ?? [])].filter(
    ({ running }) => running,
  );

const otherThan = (protocol: string): string => (protocol === "udp" ? "tcp" : "udp");

/**
 * The namespace where a packet arrives, and the NAT translations applied to the packet on the way.
 */
type Arrival = Pick<Path, "at" | "flow"> & Partial<Pick<Path, "translations">>;

/**
 * Explains why no socket accepts a packet at the end of its path. Returns no findings if a socket
 * accepts the packet, or if the sockets cannot be read.
 */
export async function socketCauses(
  graph: NamespaceGraph,
  from: Netns | undefined,
  arrival: Arrival,
): Promise<Finding[]> {
  const { at, flow } = arrival;
  const { protocol, destination, port = 0 } = flow;
  const seen = await socketsOf(at, protocol);
  // A crash-looping container that connects to itself may have exited since it was inspected. Treat
  // its unreadable sockets as an empty list.
  const mayHaveExited =
    at === from && at.kind === "container" && at.containers[0]?.details.restarts;
  const all = seen ?? (mayHaveExited ? [] : undefined);
  const open =
    all?.filter((each) => listensOnAddress(each, destination)).map((each) => each.port) ?? [];
  if (!all || open.includes(port)) return [];
  const owner = at.kind === "container" ? at.containers[0] : undefined;
  const faults = await firstFindingsOf(
    () => (at.kind === "host" ? publishedOtherwise(at, flow) : []),
    () =>
      all
        .filter((each) => each.port === port)
        .slice(0, 1)
        .map((socket) => boundElsewhere(at, socket, destination)),
    () => (owner ? staleNamespaceFaultsOfJoiners(graph.inventory, at.host, owner) : []),
    () => otherProtocol(graph, from, arrival),
    () =>
      owner && at === from && isLoopback(destination) ? localhost(graph, from, owner, flow) : [],
    () => (at.kind === "host" ? unpublished(graph, at, flow) : []),
    // Do not report a missing listener for a container that has exited: the container may listen on
    // the port while it runs.
    async () =>
      !seen || owner?.running === false ? [] : [await nobodyListens(graph, from, arrival, open)],
  );
  return withHostInFixes(at.host.on, faults);
}

function boundElsewhere(at: Netns, { owner, address, port }: Socket, destination: string): Finding {
  const what =
    `${owner} in ${at.name} listens on ${address}:${port} only, ` +
    `and the packet is for ${destination}`;
  // If the service runs on a host, suggest listening only on the packet's destination address. A
  // wildcard address would also expose the service on the host's public address.
  const wildcard = isIPv6(destination) ? "::" : "0.0.0.0";
  const staysLocal =
    isLoopback(destination) && (isIPv6(destination) || !isIPv4(address) || isLoopback(address));
  const wanted = at.kind === "host" || staysLocal ? destination : wildcard;
  const found = problem("listener-address", what, listenAddressAdvice(at, wanted, address));
  return at.kind === "host" && !isLoopback(destination) ? markAsDeliberate(found) : found;
}

/**
 * Returns the published port through which a packet reached a container, or undefined if the client
 * connected to the container directly.
 */
function publishedFor(container: Container, { flow, translations = [] }: Arrival) {
  const isTranslated = translations.some(
    ({ before, after }) => before.destination !== after.destination,
  );
  if (!isTranslated && !flow.isProxied) return undefined;
  return publishedPorts(container, flow.protocol).find(({ inside }) => inside === flow.port);
}

/**
 * Returns the target to suggest to a client that connects directly: the container's name if the
 * client can resolve it, otherwise an IP address.
 */
async function directTarget(
  graph: NamespaceGraph,
  from: Netns | undefined,
  { at, flow }: Arrival,
): Promise<string> {
  const name = from === at ? undefined : await targetFor(graph, from, at);
  return name ?? (isIPv6(flow.destination) ? bracketedIpv6(flow.destination) : flow.destination);
}

async function otherProtocol(
  graph: NamespaceGraph,
  from: Netns | undefined,
  arrival: Arrival,
): Promise<Finding[]> {
  const { at, flow } = arrival;
  const { protocol, port = 0, destination } = flow;
  const other = otherThan(protocol);
  if (
    !(await socketsOf(at, other))?.some(
      (each) => each.port === port && listensOnAddress(each, destination),
    )
  )
    return [];
  const what =
    `${at.name} listens on port ${port} for ${other.toUpperCase()}, ` +
    `not for ${protocol.toUpperCase()}`;
  const [owner] = at.containers;
  const published = owner && publishedFor(owner, arrival);
  if (owner && published) {
    const advice = publishPortAdvice(owner, { ...published, protocol: other });
    return [problem("port-protocol", `${what}, the protocol of its published port`, advice)];
  }
  const target = await directTarget(graph, from, arrival);
  return [problem("listener-protocol", what, connectAdvice(sh`${target}:${port}/${other}`))];
}

async function nobodyListens(
  graph: NamespaceGraph,
  from: Netns | undefined,
  arrival: Arrival,
  open: readonly number[],
): Promise<Finding> {
  const { name, kind, containers } = arrival.at;
  const { port = 0, protocol } = arrival.flow;
  const [container] = containers;
  const missing = (more: string, fix: Shell | Advice) =>
    problem("listener-missing", `nothing listens on port ${port} of ${name}${more}`, fix);
  if (kind !== "container" || !container) return missing("", sh`start the service on port ${port}`);

  const target = await directTarget(graph, from, arrival);
  const published = publishedFor(container, arrival);
  const using = (inside: number) =>
    published
      ? publishPortAdvice(container, { ...published, inside, protocol })
      : connectAdvice(sh`${target}:${inside}${protocol === "udp" ? "/udp" : []}`);
  const mapped = publishedPorts(container, protocol).find(
    (each) => each.port === port && open.includes(each.inside),
  );
  if (mapped) return missing("; that is the published port on the host", using(mapped.inside));
  const [first] = open;
  if (first !== undefined) {
    const found = missing(`; it listens on ${[...new Set(open)].join(", ")}`, using(first));
    return markAsGuess(found, `port ${first} may belong to another service`);
  }
  return missing(
    container.health === "starting" ? " yet: it is still starting" : ", or on any other",
    sh`start the service on port ${port}, or wait for it: docker logs --follow ${container.name}`,
  );
}

/**
 * Returns those of the given containers that listen on a port. Containers that declare the port
 * with EXPOSE or --expose are inspected first, which usually avoids inspecting the others.
 */
async function listeningOn(
  { session }: ObservedHost,
  candidates: readonly Container[],
  { port, protocol }: Flow,
): Promise<Container[]> {
  const declaring = candidates.filter(({ details }) =>
    details.exposed.includes(`${port}/${protocol}`),
  );
  for (const some of [declaring, candidates]) {
    const sockets = await socketsOfContainers(session, some, protocol);
    const found = some.filter((each) => sockets.get(each)?.some((socket) => socket.port === port));
    if (found.length > 0) return found;
  }
  return [];
}

async function localhost(
  graph: NamespaceGraph,
  from: Netns,
  own: Container,
  flow: Flow,
): Promise<Finding[]> {
  const { port = 0, protocol } = flow;
  const fault = (owner: string, target: string | undefined, inside = port) => {
    const what = `localhost in ${from.name} is that container itself, and port ${port} belongs to ${owner}`;
    return [problem("localhost", what, target && connectAdvice(sh`${target}:${inside}`))];
  };
  const shared = ({ addresses }: Container) =>
    Object.keys(own.addresses).filter((network) => addresses[network]);
  const near = (await containersOn(from.host)).filter((each) => shared(each).length > 0);
  const insideOf = (container: Container) =>
    publishedPorts(container, protocol).find((each) => each.port === port)?.inside;
  const meant = near.find(insideOf) ?? (await listeningOn(from.host, near, flow))[0];
  if (meant === own) return [];
  if (meant) {
    const target = await targetFor(graph, from, await graph.ofContainer(from.host, meant));
    return fault(meant.name, target, insideOf(meant));
  }
  const { root } = await graph.hostNamespaces(from.host);
  const isOnHost = (await socketsOf(root, protocol))?.some((each) => each.port === port);
  return isOnHost ? fault(root.name, await nearestAddress(graph, from, root)) : [];
}

/**
 * Reports a port that is published, but on a different host address or for the other protocol (TCP
 * or UDP).
 */
async function publishedOtherwise(
  { host }: Netns,
  { destination, port = 0, protocol }: Flow,
): Promise<Finding[]> {
  for (const container of isIPv6(destination) ? [] : await containersOn(host)) {
    const [same, other] = [protocol, otherThan(protocol)].map((kind) =>
      publishedPorts(container, kind).find((each) => each.port === port),
    );
    const published = `port ${port} of ${container.name} is published`;
    if (same && !["0.0.0.0", destination].includes(same.address)) {
      const what = `${published} on ${same.address} only, and the packet is for ${destination}`;
      const advice = extraPortAdvice(container, { ...same, address: destination, protocol });
      return [markAsDeliberate(problem("port-address", what, advice))];
    }
    if (other && !same) {
      const what = `${published} for ${otherThan(protocol).toUpperCase()} only`;
      const listens =
        (await listeningOn(host, [container], { destination, protocol, port: other.inside }))
          .length > 0;
      const fix = listens
        ? extraPortAdvice(container, { ...other, protocol })
        : connectAdvice(sh`${destination}:${port}/${otherThan(protocol)}`);
      return [problem("port-protocol", what, fix)];
    }
  }
  return [];
}

async function unpublished(
  { inventory }: NamespaceGraph,
  { host }: Netns,
  flow: Flow,
): Promise<Finding[]> {
  const { port = 0, protocol } = flow;
  const all = [...((await ignoreProbeError(host.session.containers()))?.values() ?? [])];
  const asking = all.find(({ details }) => details.hostPorts.includes(`${port}/${protocol}`));
  if (asking && !asking.running) return stoppedFaults(inventory, host, asking);
  // Docker silently ignores `--publish` for a container that is on no bridge network with outside
  // access.
  if (asking?.published.length === 0) {
    const what =
      `${asking.name} asks for port ${port}, but Docker publishes no ` +
      `ports on its network ${Object.keys(asking.addresses).join(", ")}`;
    return [
      problem(
        "port-unpublished",
        what,
        sh`use the address and port of ${asking.name} itself, or put a proxy in front of it`,
      ),
    ];
  }
  // Skip containers that are only on internal networks, because Docker cannot publish their ports.
  const networks = await ignoreProbeError(host.session.networks());
  const candidates = all.filter(({ addresses }) =>
    Object.entries(addresses).some(([name, address]) => address && !networks?.get(name)?.internal),
  );
  const [found] = await unpublishedListenerFaults(host, candidates, flow);
  return found
    ? [
        markAsGuess(
          found,
          "you may mean a service that does not run, and the container may be private on purpose",
        ),
      ]
    : [];
}

/**
 * Reports the first of the given containers that listens on the port that the client tried, but
 * does not publish it under the same port number on the host. The fix publishes the port, or names
 * the host port that already leads to it. Returns no findings if none of the containers listens on
 * the port.
 */
export async function unpublishedListenerFaults(
  host: ObservedHost,
  candidates: readonly Container[],
  flow: Flow,
): Promise<Finding[]> {
  const { destination, port = 0, protocol } = flow;
  const found = await listeningOn(host, candidates, flow);
  const [container] = found;
  if (!container || isIPv6(destination)) return [];
  const other = publishedPorts(container, protocol).find(
    ({ inside, address }) => inside === port && ["0.0.0.0", destination].includes(address),
  );
  const names = found.map(({ name }) => name).join(", ");
  const what =
    `nothing serves port ${port} of ${host.name}; ` +
    `port ${port} is open in ${names}, but not published as that port`;
  const advice = other
    ? connectAdvice(sh`${destination}:${other.port}`)
    : publishPortAdvice(container, { address: destination, port, inside: port, protocol });
  return [problem("port-unpublished", what, advice)];
}

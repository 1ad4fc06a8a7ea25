import { isIPv6 } from "node:net";
import { type Container, publishedPorts } from "../../../hosts/containers.ts";
import { type Advice, deliberate, type Finding, guessed, problem } from "../../../hosts/finding.ts";
import {
  accepts,
  bracketed,
  type Socket,
  socketsIn,
  socketsOfContainers,
} from "../../../hosts/listeners.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { ifSeen } from "../../../hosts/probeError.ts";
import type { ObservedHost } from "../../../hosts/session.ts";
import { type Shell, sh } from "../../../hosts/shell.ts";
import { stoppedFault } from "../../faults/containerState.ts";
import { nearestAddress } from "../../trace/ends.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { type Flow, isLoopback, type Path } from "../../trace/path.ts";
import { listening, publishing } from "../exposingFixes.ts";
import { firstOf } from "../firstOf.ts";
import { leftBehindBy } from "./joined.ts";
import { targetFor } from "./targets.ts";

/** Undefined if they cannot be seen. */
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
  return ifSeen(socketsIn(session, enter, protocol));
}

const containersOn = async ({ session }: ObservedHost): Promise<Container[]> =>
  [...((await ifSeen(session.containers()))?.values() ?? [])].filter(({ running }) => running);

const otherThan = (protocol: string): string => (protocol === "udp" ? "tcp" : "udp");

/** Where a packet arrives, and what NAT has done to the packet on its way. */
type Arrival = Pick<Path, "at" | "flow"> & Partial<Pick<Path, "translations">>;

/**
 * Why no socket takes a packet at the end of its path; nothing if one does, or that cannot be seen.
 */
export async function socketCauses(
  graph: NamespaceGraph,
  from: Netns | undefined,
  arrival: Arrival,
): Promise<Finding[]> {
  const { at, flow } = arrival;
  const { protocol, destination, port = 0 } = flow;
  const seen = await socketsOf(at, protocol);
  // A sender that restarts in a loop may have ended since the engine described it.
  const all =
    seen ??
    (at === from && at.kind === "container" && at.containers[0]?.details.restarts ? [] : undefined);
  const open = all?.flatMap((each) => (accepts(each, destination) ? each.port : [])) ?? [];
  if (!all || open.includes(port)) return [];
  const owner = at.kind === "container" ? at.containers[0] : undefined;
  return firstOf(
    () => (at.kind === "host" ? publishedOtherwise(at, flow) : []),
    () =>
      all
        .filter((each) => each.port === port)
        .slice(0, 1)
        .map((socket) => boundElsewhere(at, socket, destination)),
    () => (owner ? leftBehindBy(at.host, owner) : []),
    () => otherProtocol(graph, from, arrival),
    () =>
      owner && at === from && isLoopback(destination) ? localhost(graph, from, owner, flow) : [],
    () => (at.kind === "host" ? unpublished(at, flow) : []),
    // A container that has ended might have listened there itself.
    async () =>
      !seen || owner?.running === false ? [] : [await nobodyListens(graph, from, arrival, open)],
  );
}

function boundElsewhere(at: Netns, { owner, address, port }: Socket, destination: string): Finding {
  const what = `${owner} in ${at.name} listens on ${address}:${port} only, and the packet is for ${destination}`;
  // On a host, every address would include its public one.
  const wanted =
    at.kind === "host" || isLoopback(destination)
      ? destination
      : isIPv6(destination)
        ? "::"
        : "0.0.0.0";
  const found = problem("listener-address", what, listening(at, wanted));
  return at.kind === "host" && !isLoopback(destination) ? deliberate(found) : found;
}

/**
 * The port of the host by which a packet has come to a container; undefined if the client connects
 * directly.
 */
function publishedFor(container: Container, { flow, translations = [] }: Arrival) {
  const isTranslated = translations.some(
    ({ before, after }) => before.destination !== after.destination,
  );
  if (!isTranslated && !flow.isProxied) return undefined;
  return publishedPorts(container, flow.protocol).find(({ inside }) => inside === flow.port);
}

/**
 * What a client that connects directly should call its target: a name if the name resolves, or else
 * the same address.
 */
async function directTarget(
  graph: NamespaceGraph,
  from: Netns | undefined,
  { at, flow }: Arrival,
): Promise<string> {
  const name = from === at ? undefined : await targetFor(graph, from, at);
  return name ?? (isIPv6(flow.destination) ? bracketed(flow.destination) : flow.destination);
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
    !(await socketsOf(at, other))?.some((each) => each.port === port && accepts(each, destination))
  )
    return [];
  const what = `${at.name} listens on port ${port} for ${other.toUpperCase()}, not for ${protocol.toUpperCase()}`;
  const [owner] = at.containers;
  const published = owner && publishedFor(owner, arrival);
  if (owner && published) {
    const advice = publishing(owner, { ...published, protocol: other });
    return [problem("port-protocol", `${what}, as which it is published`, advice)];
  }
  const target = await directTarget(graph, from, arrival);
  return [problem("listener-protocol", what, sh`connect to ${target}:${port}/${other}`)];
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
      ? publishing(container, { ...published, inside, protocol })
      : sh`connect to ${target}:${inside}${protocol === "udp" ? "/udp" : []}`;
  const mapped = publishedPorts(container, protocol).find(
    (each) => each.port === port && open.includes(each.inside),
  );
  if (mapped) return missing("; that is its port on the host", using(mapped.inside));
  const [first] = open;
  if (first !== undefined) {
    const found = missing(`; it listens on ${[...new Set(open)].join(", ")}`, using(first));
    return guessed(found, `port ${first} may belong to another service`);
  }
  return missing(
    container.health === "starting" ? " yet: it is still starting" : ", or on any other",
    sh`start the service on port ${port}, or wait for it: docker logs --follow ${container.name}`,
  );
}

/** Those that declare the port are asked first, and usually spare asking the others. */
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
    return [problem("localhost", what, target && sh`connect to ${target}:${inside}`)];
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

/** The port is published, but on another address or for the other protocol. */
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
      const advice = publishing(container, { ...same, address: destination, protocol });
      return [deliberate(problem("port-address", what, advice))];
    }
    if (other && !same) {
      const what = `${published} for ${otherThan(protocol).toUpperCase()} only`;
      const listens =
        (await listeningOn(host, [container], { destination, protocol, port: other.inside }))
          .length > 0;
      const fix = listens
        ? publishing(container, { ...other, protocol })
        : sh`connect to ${destination}:${port}/${otherThan(protocol)}`;
      return [problem("port-protocol", what, fix)];
    }
  }
  return [];
}

async function unpublished({ host }: Netns, flow: Flow): Promise<Finding[]> {
  const { port = 0, protocol } = flow;
  const all = [...((await ifSeen(host.session.containers()))?.values() ?? [])];
  const asking = all.find(({ details }) => details.hostPorts.includes(`${port}/${protocol}`));
  if (asking && !asking.running) return [stoppedFault(asking)];
  // The engine silently publishes nothing for a container without a bridge to the outside.
  if (asking?.published.length === 0) {
    const what = `${asking.name} asks for port ${port}, but Docker publishes no ports on its network ${Object.keys(asking.addresses).join(", ")}`;
    return [
      problem(
        "port-unpublished",
        what,
        sh`use the address and port of ${asking.name} itself, or put a proxy in front of it`,
      ),
    ];
  }
  // Docker publishes no port of a container that is only on internal networks.
  const networks = await ifSeen(host.session.networks());
  const candidates = all.filter(({ addresses }) =>
    Object.entries(addresses).some(([name, address]) => address && !networks?.get(name)?.internal),
  );
  const [found] = await publishingFor(host, candidates, flow);
  return found
    ? [
        guessed(
          found,
          "you may mean a service that does not run, and the container may be private on purpose",
        ),
      ]
    : [];
}

/**
 * How a client of a host's port reaches the first of these containers that listens on that port;
 * nothing if none listens.
 */
export async function publishingFor(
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
  const what = `nothing serves port ${port} of ${host.name}; port ${port} is open in ${names}, but not published as that port`;
  const advice = other
    ? sh`connect to ${destination}:${other.port}`
    : publishing(container, { address: destination, port, inside: port, protocol });
  return [problem("port-unpublished", what, advice)];
}

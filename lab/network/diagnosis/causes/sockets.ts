import { isIPv6 } from "node:net";
import { type Container, publishedPorts, serviceName } from "../../../hosts/containers.ts";
import { deliberate, type Finding, problem } from "../../../hosts/finding.ts";
import { accepts, type Socket, socketsIn, socketsOfContainers } from "../../../hosts/listeners.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { ifSeen } from "../../../hosts/probeError.ts";
import type { ObservedHost } from "../../../hosts/session.ts";
import { type Shell, sh } from "../../../hosts/shell.ts";
import { stoppedFault } from "../../faults/containerState.ts";
import type { Atlas } from "../../trace/atlas.ts";
import { nearestAddress } from "../../trace/ends.ts";
import type { Flow, Path } from "../../trace/path.ts";
import { firstOf } from "../firstOf.ts";
import { leftBehindBy } from "./joined.ts";

/** Undefined if they cannot be seen. */
async function socketsOf(
  { host: { session }, kind, inode, enter, containers: [owner] }: Netns,
  protocol: string,
): Promise<Socket[] | undefined> {
  if (kind === "container" && owner && inode === undefined) {
    const seen = owner.running ? (await socketsOfContainers(session, [owner], protocol)).get(owner) : [];
    if (seen) return seen;
  }
  return ifSeen(socketsIn(session, enter, protocol));
}

const containersOn = async ({ session }: ObservedHost): Promise<Container[]> =>
  [...((await ifSeen(session.containers()))?.values() ?? [])].filter(({ running }) => running);

export const isLoopback = (address: string): boolean => /^(127\.|::1$|0\.0\.0\.0$)/.test(address);
const otherThan = (protocol: string): string => (protocol === "udp" ? "tcp" : "udp");

/** Why no socket takes a packet at the end of its path; nothing if one does, or that cannot be seen. */
export async function socketCauses(
  atlas: Atlas,
  from: Netns | undefined,
  { at, flow }: Pick<Path, "at" | "flow">,
): Promise<Finding[]> {
  const { protocol, destination, port = 0 } = flow;
  const seen = await socketsOf(at, protocol);
  // A sender that restarts in a loop may have ended since the engine described it.
  const all = seen ?? (at === from && at.kind === "container" && at.containers[0]?.details.restarts ? [] : undefined);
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
    () => otherProtocol(at, from, flow),
    () => (owner && at === from && isLoopback(destination) ? localhost(atlas, from, owner, flow) : []),
    () => (at.kind === "host" ? unpublished(at, flow) : []),
    // A container that has ended might have listened there itself.
    () => (!seen || owner?.running === false ? [] : [nobodyListens(at, from, flow, open)]),
  );
}

function boundElsewhere({ name, kind }: Netns, { owner, address, port }: Socket, destination: string): Finding {
  const what = `${owner} in ${name} listens on ${address}:${port} only, and the packet is for ${destination}`;
  // On a host, every address would include its public one.
  const wanted = kind === "host" || isLoopback(destination) ? destination : isIPv6(destination) ? "::" : "0.0.0.0";
  const found = problem("listener-address", what, sh`make it listen on ${wanted}`);
  return kind === "host" && !isLoopback(destination)
    ? deliberate(found, `whoever reaches ${destination} could then connect`)
    : found;
}

const publishing = ({ name }: Container, address: string, port: number, inside: number, protocol: string): Shell =>
  sh`create ${name} again with --publish ${address}:${port}:${inside}${protocol === "udp" ? "/udp" : []}`;

/** The port of the host by which a packet has come to a container. Other containers connect directly. */
const publishedFor = (container: Container, from: Netns | undefined, { protocol, port }: Flow) =>
  from?.kind === "container" ? undefined : publishedPorts(container, protocol).find(({ inside }) => inside === port);

async function otherProtocol(at: Netns, from: Netns | undefined, flow: Flow): Promise<Finding[]> {
  const { protocol, port = 0, destination } = flow;
  const other = otherThan(protocol);
  if (!(await socketsOf(at, other))?.some((each) => each.port === port && accepts(each, destination))) return [];
  const what = `${at.name} listens on port ${port} for ${other.toUpperCase()}, not for ${protocol.toUpperCase()}`;
  const [owner] = at.containers;
  const published = owner && publishedFor(owner, from, flow);
  return owner && published
    ? [
        problem(
          "port-protocol",
          `${what}, as which it is published`,
          publishing(owner, published.address, published.port, port, other),
        ),
      ]
    : [
        problem(
          "listener-protocol",
          what,
          sh`connect to ${at.kind === "container" && owner ? serviceName(owner) : destination}:${port}/${other}`,
        ),
      ];
}

function nobodyListens(
  { name, kind, containers: [container] }: Netns,
  from: Netns | undefined,
  flow: Flow,
  open: readonly number[],
): Finding {
  const { port = 0, protocol } = flow;
  const missing = (more: string, fix: Shell) =>
    problem("listener-missing", `nothing listens on port ${port} of ${name}${more}`, fix);
  if (kind !== "container" || !container) return missing("", sh`start the service on port ${port}`);
  const connect = (to: number) => sh`connect to ${serviceName(container)}:${to}`;
  const mapped = publishedPorts(container, protocol).find((each) => each.port === port && open.includes(each.inside));
  if (mapped) return missing("; that is its port on the host", connect(mapped.inside));
  const [first] = open;
  if (first !== undefined) {
    const published = publishedFor(container, from, flow);
    const fix = published ? publishing(container, published.address, published.port, first, protocol) : connect(first);
    return missing(`; it listens on ${[...new Set(open)].join(", ")}`, fix);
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
  const declaring = candidates.filter(({ details }) => details.exposed.includes(`${port}/${protocol}`));
  for (const some of [declaring, candidates]) {
    const sockets = await socketsOfContainers(session, some, protocol);
    const found = some.filter((each) => sockets.get(each)?.some((socket) => socket.port === port));
    if (found.length > 0) return found;
  }
  return [];
}

async function localhost(atlas: Atlas, from: Netns, own: Container, flow: Flow): Promise<Finding[]> {
  const { port = 0, protocol } = flow;
  const fault = (owner: string, target: string | undefined, inside = port) => {
    const what = `localhost in ${from.name} is that container itself, and port ${port} belongs to ${owner}`;
    return [problem("localhost", what, target && sh`connect to ${target}:${inside}`)];
  };
  const shared = ({ addresses }: Container) => Object.keys(own.addresses).filter((network) => addresses[network]);
  const near = (await containersOn(from.host)).filter((each) => shared(each).length > 0);
  const insideOf = (container: Container) =>
    publishedPorts(container, protocol).find((each) => each.port === port)?.inside;
  const meant = near.find(insideOf) ?? (await listeningOn(from.host, near, flow))[0];
  if (meant === own) return [];
  if (meant) {
    const hasName = shared(meant).some((network) => network !== "bridge");
    return fault(meant.name, hasName ? serviceName(meant) : meant.addresses.bridge, insideOf(meant));
  }
  const { root } = await atlas.census(from.host);
  const isOnHost = (await socketsOf(root, protocol))?.some((each) => each.port === port);
  return isOnHost ? fault(root.name, await nearestAddress(atlas, from, root)) : [];
}

/** The port is published, but on another address or for the other protocol. */
async function publishedOtherwise({ host }: Netns, { destination, port = 0, protocol }: Flow): Promise<Finding[]> {
  for (const container of isIPv6(destination) ? [] : await containersOn(host)) {
    const [same, other] = [protocol, otherThan(protocol)].map((kind) =>
      publishedPorts(container, kind).find((each) => each.port === port),
    );
    const published = `port ${port} of ${container.name} is published`;
    if (same && !["0.0.0.0", destination].includes(same.address)) {
      const what = `${published} on ${same.address} only, and the packet is for ${destination}`;
      const fix = publishing(container, destination, port, same.inside, protocol);
      return [deliberate(problem("port-address", what, fix), `whoever reaches ${destination} could then connect`)];
    }
    if (other && !same) {
      const what = `${published} for ${otherThan(protocol).toUpperCase()} only`;
      const listens = (await listeningOn(host, [container], { destination, protocol, port: other.inside })).length > 0;
      const fix = listens
        ? publishing(container, other.address, port, other.inside, protocol)
        : sh`connect to ${destination}:${port}/${otherThan(protocol)}`;
      return [problem("port-protocol", what, fix)];
    }
  }
  return [];
}

async function unpublished({ host }: Netns, flow: Flow): Promise<Finding[]> {
  const { destination, port = 0, protocol } = flow;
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
  const found = await listeningOn(
    host,
    all.filter(({ addresses }) => Object.values(addresses).some(Boolean)),
    flow,
  );
  const [container] = found;
  if (!container || isIPv6(destination)) return [];
  const other = publishedPorts(container, protocol).find(
    ({ inside, address }) => inside === port && ["0.0.0.0", destination].includes(address),
  );
  const what = `port ${port} is open in ${found.map(({ name }) => name).join(", ")}, but not published as port ${port} of ${host.name}`;
  const fix = other
    ? sh`connect to ${destination}:${other.port}`
    : publishing(container, destination, port, port, protocol);
  return [problem("port-unpublished", what, fix)];
}

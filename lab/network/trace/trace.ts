import { isInside, networkOf, withoutPrefix } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import { firewallIn } from "../../hosts/firewall/read.ts";
import type { Netns } from "../../hosts/netns.ts";
import { observe } from "../../hosts/observe.ts";
import { ignoreProbeError, ProbeError } from "../../hosts/probeError.ts";
import { lookUpRoute, type Route, type RouteLookup } from "../../hosts/routeLookup.ts";
import type { HostSession } from "../../hosts/session.ts";
import { neighboursIn } from "../../hosts/tables.ts";
import { followLink } from "./link.ts";
import { type NamespaceGraph, type Nic, nicNamed } from "./namespaceGraph.ts";
import { packetsOf, translationAt } from "./nat.ts";
import type { Flow, Hop, NatTranslation, Path, Translation } from "./path.ts";
import { publisherAt } from "./published.ts";

const MAX_NESTED_TUNNELS = 3;

/**
 * Traces a packet's path by asking each namespace on the way how it would route the packet. Sends
 * no packets.
 */
export const trace = (graph: NamespaceGraph, from: Netns, flow: Flow): Promise<Path> =>
  follow(graph, from, flow, undefined, 0);

/** Traces the path of a packet from another machine, starting at the interface where it arrives. */
export const traceArrival = (graph: NamespaceGraph, nic: Nic, flow: Flow): Promise<Path> =>
  follow(graph, nic.netns, flow, undefined, 0, [
    { ...nic, direction: "in", flow, nextHop: flow.destination, entries: [] },
  ]);

export function traceReply(graph: NamespaceGraph, request: Path): Promise<Path> {
  const { protocol, source = "", destination } = request.flow;
  return follow(
    graph,
    request.at,
    { protocol, source: destination, destination: source },
    request,
    0,
  );
}

/**
 * Traces the reply that another machine would send to a request, from the interface by which the
 * request has left. Returns undefined unless the request leaves, outside of a tunnel.
 */
export async function traceOutsideReply(
  graph: NamespaceGraph,
  request: Path,
): Promise<Path | undefined> {
  const exit = request.hops.findLast(({ route }) => route);
  const { protocol, source, destination } = request.flow;
  if (request.ending !== "leaves" || !exit || exit.isTunnelled || source === undefined)
    return undefined;
  const { netns, device } = exit;
  const flow = { protocol, source: destination, destination: source };
  const arrival: Hop = { netns, device, direction: "in", flow, nextHop: source, entries: [] };
  return follow(graph, netns, flow, request, 0, [arrival]);
}

async function follow(
  graph: NamespaceGraph,
  from: Netns,
  first: Flow,
  request: Path | undefined,
  depth: number,
  passed: readonly Hop[] = [],
): Promise<Path> {
  if (depth > MAX_NESTED_TUNNELS)
    throw new ProbeError(`a tunnel of ${from.name} is routed into itself`);
  const hops = [...passed];
  const translations: Translation[] = [];
  let at = from;
  let flow = first;
  const end = (ending: Path["ending"]): Path => ({ hops, ending, at, flow, translations });
  for (;;) {
    const arrival = hops.at(-1);
    const { route, before, after, dnat, entries } = await decide(at, arrival, flow, request);
    flow = after;
    if (entries.length > 0) translations.push({ netns: at, before, after, dnat });
    if ("error" in route) return { ...end("no-route"), error: route.error };
    if (route.type === "local" && arrival) return end("delivered");
    const out = nicNamed(at, route.dev);
    if (!out) throw new ProbeError(`the interfaces of ${at.name} have just changed; try again`);
    const nextHop = route.gateway ?? flow.destination;
    if (route.type === "local") {
      hops.push({
        ...out,
        direction: "out",
        flow,
        nextHop,
        route,
        entries: [...entries, `route: ${nextHop} is local`],
      });
      return end("delivered");
    }
    const [link, arp] = await Promise.all([
      followLink(graph, out, flow, nextHop, (netns, outer) =>
        follow(graph, netns, outer, undefined, depth + 1),
      ),
      neighbourEntries(out, nextHop),
    ]);
    const decided = [...entries, routeEntry(route), ...arp];
    hops.push(
      ...link.hops.map((hop, index) =>
        index > 0 ? hop : { ...hop, route, entries: [...decided, ...hop.entries] },
      ),
    );
    if (link.outer) return { ...link.outer, hops, translations };
    const next = link.hops.at(-1);
    if (link.ending !== "delivered" || !next) return end(link.ending);
    at = next.netns;
    if (hops.some((hop) => hop !== next && hop.direction === "in" && hop.device === next.device))
      return end("loop");
  }
}

interface Decision {
  readonly route: RouteLookup;
  readonly before: Flow;
  readonly after: Flow;
  readonly dnat?: NatTranslation | undefined;
  /** Descriptions of the NAT translations that the namespace applies to the packet. */
  readonly entries: readonly string[];
}

/**
 * Works out how one namespace handles a packet, in the kernel's order: destination NAT, route
 * lookup, then source NAT.
 */
async function decide(
  netns: Netns,
  arrival: Nic | undefined,
  flow: Flow,
  request: Path | undefined,
): Promise<Decision> {
  const iif = arrival?.device.name;
  if (request) {
    const made = request.translations.find(
      (each) => each.netns === netns && each.after.source === flow.destination,
    )?.before;
    const routed = { ...flow, destination: made?.source ?? flow.destination };
    const after = { ...routed, source: made?.destination ?? flow.source };
    return {
      route: await routeOf(netns, routed, iif),
      before: flow,
      after,
      entries: made ? ["NAT is undone"] : [],
    };
  }
  const [firewall, direct] = await Promise.all([firewallIn(netns), routeOf(netns, flow, iif)]);
  const before = {
    ...flow,
    source: flow.source ?? ("error" in direct ? undefined : direct.prefsrc),
  };
  const isLocal = "type" in direct && direct.type === "local";
  const known = { in: [iif ?? ""], destinationType: [isLocal ? "local" : "unicast"] };
  const dnat = translationAt(firewall, arrival ? "prerouting" : "output", {
    ...packetsOf(before),
    ...known,
  });
  const redirected =
    dnat?.rule.target === "REDIRECT"
      ? withoutPrefix(arrival?.device.addresses[0] ?? "127.0.0.1")
      : undefined;
  const routed = {
    ...before,
    destination: dnat?.address ?? redirected ?? flow.destination,
    port: dnat?.port ?? flow.port,
  };
  const route = dnat ? await routeOf(netns, routed, iif) : direct;
  const isLeaving = "type" in route && route.type !== "local";
  const sourceType = [arrival ? "unicast" : "local"];
  const snat = isLeaving
    ? translationAt(firewall, "postrouting", {
        ...packetsOf(routed),
        in: known.in,
        out: [route.dev],
        sourceType,
      })
    : undefined;
  let { source } = routed;
  if (snat && isLeaving) {
    source =
      snat.address ??
      masqueradeAddress(netns, route) ??
      (await ownAddressFor(netns, routed.destination));
  }
  const entries: string[] = [];
  if (dnat) entries.push(`NAT: ${dnat.rule.text}`);
  if (snat) entries.push(`NAT: ${snat.rule.text}`);
  return { route, before, after: { ...routed, source }, dnat, entries };
}

function routeOf(
  netns: Netns,
  { protocol, source, destination, port }: Flow,
  iif: string | undefined,
): Promise<RouteLookup> {
  const query = [
    destination,
    source && `from ${source}`,
    iif && `iif ${iif}`,
    `ipproto ${PROTOCOLS[protocol]}`,
    port && `dport ${port}`,
  ];
  return lookUpRoute(netns, query.filter(Boolean).join(" "));
}

/**
 * IP protocol numbers for `ip route get`. Protocol names would fail in small images, which have no
 * /etc/protocols.
 */
const PROTOCOLS = { icmp: 1, tcp: 6, udp: 17 };

/**
 * Returns the source address that MASQUERADE gives a packet. MASQUERADE ignores the route's `src`
 * and uses the outgoing interface's first address, preferring an address in the next hop's subnet.
 */
function masqueradeAddress(netns: Netns, { dev, dst, gateway = dst }: Route): string | undefined {
  const own = nicNamed(netns, dev)?.device.addresses ?? [];
  const address = own.find((each) => isInside(networkOf(each), gateway)) ?? own[0];
  return address && withoutPrefix(address);
}

/** Returns the source address that a namespace uses for its own packets to `destination`. */
export async function ownAddressFor(
  netns: Netns,
  destination: string,
): Promise<string | undefined> {
  const route = await lookUpRoute(netns, destination);
  return "error" in route ? undefined : route.prefsrc;
}

const routeEntry = ({ dst, gateway, table }: Route): string =>
  `route: ${dst} ` +
  `${gateway ? `via ${gateway}` : "is on this link"}${table ? `, table ${table}` : ""}`;

async function neighbourEntries({ netns, device }: Nic, address: string): Promise<string[]> {
  const mac = (await neighboursIn(netns)).find(
    ({ dst, dev }) => dst === address && dev === device.name,
  )?.lladdr;
  return mac ? [`ARP: ${address} is ${mac}`] : [];
}

export interface ProxiedFlow {
  readonly container: Container;
  readonly flow: Flow;
}

/**
 * Returns the connection that docker-proxy would open to a container, if the path ends at a
 * published port on the host. A packet reaches docker-proxy when no NAT rule has translated it.
 */
export async function proxiedFlow({
  ending,
  at,
  flow,
}: Pick<Path, "ending" | "at" | "flow">): Promise<ProxiedFlow | undefined> {
  const publisher = ending === "delivered" ? await publisherAt(at, flow) : undefined;
  if (!publisher) return undefined;
  const { container, inside: port } = publisher;
  const destination = await ignoreProbeError(addressBehindProxy(at.host.session, container));
  if (!destination) return undefined;
  return { container, flow: { protocol: flow.protocol, destination, port, isProxied: true } };
}

/**
 * Returns the container's address on the bridge through which Docker publishes its ports. For a
 * container on overlays only, that bridge is docker_gwbridge, which the container's record omits.
 */
async function addressBehindProxy(
  session: HostSession,
  container: Container,
): Promise<string | undefined> {
  const networks = await session.networks();
  for (const [name, address] of Object.entries(container.addresses)) {
    const network = networks.get(name);
    if (network?.driver === "bridge" && !network.internal) return address;
  }
  const [subnet] = networks.get("docker_gwbridge")?.subnets ?? [];
  if (subnet === undefined) return undefined;
  const interfaces = await observe(session).inside(container);
  const own = interfaces.flatMap(({ addresses }) => addresses.map(withoutPrefix));
  return own.find((address) => isInside(subnet, address));
}

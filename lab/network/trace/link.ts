import { PORTS } from "../../../components/internal/index.ts";
import type { Interface } from "../../hosts/interfaces.ts";
import type { Netns } from "../../hosts/netns.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { fdbIn, neighboursIn } from "../../hosts/tables.ts";
import { type NamespaceGraph, type Nic, nicNamed, nicsOf } from "./namespaceGraph.ts";
import type { Flow, Hop, Path } from "./path.ts";

/**
 * The hops of a frame on one link, from the namespace that routed it to the next namespace that
 * routes or receives it.
 */
export interface Segment {
  readonly hops: readonly Hop[];
  readonly ending: "delivered" | "leaves" | "no-neighbour";
  /** The path of a tunnel's outer packet. Set only if the outer packet is not delivered. */
  readonly outer?: Path;
}

const NO_NEIGHBOUR: Segment = { hops: [], ending: "no-neighbour" };
const ANY_MAC = "00:00:00:00:00:00";

const after = (hops: readonly Hop[], rest: Segment): Segment => ({
  ...rest,
  hops: [...hops, ...rest.hops],
});

/**
 * Follows a frame to the interface that owns the address `nextHop`, the way an ARP request spreads:
 * across veth pairs, bridges, macvlan or ipvlan parents, and VXLAN tunnels. `trace` finds the path
 * of a tunnel's outer packet.
 */
export async function followLink(
  graph: NamespaceGraph,
  start: Nic,
  flow: Flow,
  nextHop: string,
  trace: Tracer,
): Promise<Segment> {
  const { host } = start.netns;
  await readOwnersOf(graph, host, nextHop);
  const segment = await spread(graph, start, flow, nextHop, trace);
  // A container may have an IP address that the engine did not assign. If no interface with the
  // next hop's address was found, read the interfaces of all containers and search again.
  const mayBeInContainer =
    segment.ending !== "delivered" && segment.hops.some(({ device }) => device.kind !== undefined);
  return mayBeInContainer && (await graph.readContainers(host))
    ? spread(graph, start, flow, nextHop, trace)
    : segment;
}

const readOwnersOf = (graph: NamespaceGraph, host: ObservedHost, address: string) =>
  graph.readContainers(host, ({ addresses }) => Object.values(addresses).includes(address));

type Tracer = (from: Netns, flow: Flow) => Promise<Path>;

function spread(
  graph: NamespaceGraph,
  start: Nic,
  flow: Flow,
  nextHop: string,
  trace: Tracer,
): Promise<Segment> {
  const visited = new Set<Interface>();
  const hop = (nic: Nic, direction: Hop["direction"], ...entries: string[]): Hop => ({
    ...nic,
    direction,
    flow,
    nextHop,
    entries,
  });
  // Linux responds to ARP for any address in the namespace, whichever interface has the address.
  const answers = ({ netns }: Nic) => netns.interfaces.some((each) => hasAddress(each, nextHop));

  async function send(nic: Nic): Promise<Segment> {
    const { device } = nic;
    if (visited.has(device)) return NO_NEIGHBOUR;
    visited.add(device);
    if (device.kind === "vxlan") return tunnel(nic);
    const out = [hop(nic, "out")];
    if (device.kind === "bridge") return after(out, await flood(nic));
    if (device.parent !== undefined) return after(out, await throughParent(nic));
    const peer = await graph.peerOf(nic);
    return after(out, peer ? await receive(peer) : await outOfSight(nic));
  }

  async function receive(nic: Nic): Promise<Segment> {
    visited.add(nic.device);
    const bridge = nicNamed(nic.netns, nic.device.master);
    const arrival = [hop(nic, "in")];
    if (bridge && hasAddress(bridge.device, nextHop)) return after(arrival, await deliver(bridge));
    if (bridge) {
      const switched = await flood(bridge);
      const isForHost = switched.ending !== "delivered" && answers(bridge);
      return after(
        arrival,
        isForHost ? await deliver(bridge) : after([hop(bridge, "across")], switched),
      );
    }
    const child = await childOf(nic);
    if (child) return after(arrival, await deliver(child));
    return answers(nic) ? deliver(nic) : after(arrival, NO_NEIGHBOUR);
  }

  async function deliver(nic: Nic): Promise<Segment> {
    const own = nicNamed(await graph.asHost(nic.netns), nic.device.name) ?? nic;
    return { hops: [hop(own, "in")], ending: "delivered" };
  }

  async function flood({ netns, device }: Nic): Promise<Segment> {
    const found = await Promise.all(
      nicsOf(netns)
        .filter((each) => each.device.master === device.name)
        .map(send),
    );
    const delivered = found.filter(({ ending }) => ending === "delivered");
    const leaving = found.filter(({ ending }) => ending === "leaves");
    const toOwner = delivered.find(({ hops }) =>
      hops.slice(-1).some((last) => hasAddress(last.device, nextHop)),
    );
    const arrived = toOwner ?? delivered[0];
    if (arrived) return arrived;
    const tunnelled = found.find(
      ({ hops, outer }) => outer || hops.some(({ isTunnelled }) => isTunnelled),
    );
    if (tunnelled) return tunnelled;
    if (leaving.length > 1) return { hops: [], ending: "leaves" };
    return leaving[0] ?? NO_NEIGHBOUR;
  }

  /**
   * Returns the macvlan or ipvlan interface on the given parent whose namespace has the next hop's
   * address.
   */
  async function childOf({ netns, device }: Nic): Promise<Nic | undefined> {
    if (netns.kind !== "host") return undefined;
    return (await graph.nicsOn(netns.host)).find(
      (each) => each.device.parent === device.index && answers(each),
    );
  }

  /**
   * Follows a frame from a macvlan or ipvlan interface to another such interface on the same parent
   * interface, or out through the parent. Such a frame cannot reach the parent's own addresses.
   */
  async function throughParent({ netns, device }: Nic): Promise<Segment> {
    const parent = nicsOf((await graph.hostNamespaces(netns.host)).root).find(
      (each) => each.device.index === device.parent,
    );
    if (!parent) return { hops: [], ending: "leaves" };
    const sibling = await childOf(parent);
    return sibling ? after([hop(parent, "across")], await deliver(sibling)) : send(parent);
  }

  /**
   * Follows a frame that leaves through an interface whose other end is unknown, such as a host's
   * network card. The network between hosts cannot be inspected, so if one of the
   * hosts has the destination address, the path continues on that host.
   */
  async function outOfSight({ netns }: Nic): Promise<Segment> {
    const far =
      netns.kind === "host" && netns.inode !== undefined
        ? await graph.hostAt(flow.destination)
        : undefined;
    // Without root, the namespaces behind that host's interface are hidden.
    if (far?.inode === undefined) return { hops: [], ending: "leaves" };
    const nic = nicsOf(far).find(({ device }) => hasAddress(device, flow.destination));
    return nic ? deliver(nic) : { hops: [], ending: "leaves" };
  }

  async function tunnel(nic: Nic): Promise<Segment> {
    const { netns, device } = nic;
    const [neighbours, fdb = []] = await Promise.all([
      neighboursIn(netns),
      ignoreProbeError(fdbIn(netns)),
    ]);
    const mac = neighbours.find(({ dst }) => dst === nextHop)?.lladdr;
    const remoteAddressOf = (wanted: string | undefined) =>
      fdb.find((each) => each.ifname === device.name && each.mac === wanted && each.dst)?.dst;
    const destination = remoteAddressOf(mac) ?? remoteAddressOf(ANY_MAC);
    if (destination === undefined) return after([hop(nic, "out")], NO_NEIGHBOUR);
    const entry = hop(
      nic,
      "out",
      `VXLAN ${device.link.vni}`,
      `FDB: ${mac ?? nextHop} is behind ${destination}`,
    );
    // Docker creates a VXLAN interface in the host's namespace and then moves it to the overlay's
    // namespace. The UDP socket stays behind, so the outer packet starts on the host.
    const underlay =
      netns.kind === "network" ? (await graph.hostNamespaces(netns.host)).root : netns;
    const port = device.link.tunnelPort ?? PORTS.vxlan;
    const outer = await trace(underlay, { protocol: "udp", destination, port });
    const hops = [entry, ...outer.hops.map((each) => ({ ...each, isTunnelled: true }))];
    if (outer.ending !== "delivered") return { hops, ending: "leaves", outer };
    await readOwnersOf(graph, outer.at.host, nextHop);
    const exit = (await graph.nicsOn(outer.at.host)).find(
      (each) =>
        each.device !== device &&
        each.device.link.vni === device.link.vni &&
        (each.netns === outer.at || each.netns.kind === "network"),
    );
    return after(hops, exit ? await receive(exit) : NO_NEIGHBOUR);
  }

  return send(start);
}

import { hostId, hostOf, parseNodeId, withoutPrefix } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { portOf } from "../../hosts/etcd.ts";
import { type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import {
  needsRoot,
  netnsExec,
  netnsExecOfContainer,
  netnsExecOfProcess,
} from "../../hosts/netnsExec.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { netnsExecOfOverlay } from "../../hosts/overlayFacts.ts";
import { requireNetwork, requireRunningContainer } from "../../hosts/required.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { hostIn, type Inventory, type NamespaceBehind } from "../inventory.ts";
import { namespaceGraphOf } from "../trace/namespaceGraph.ts";
import { nodeIdOfHop } from "../trace/objects.ts";
import type { Path } from "../trace/path.ts";
import type { CapturePath, CapturePoint } from "./journeys.ts";

/** A capture point, with the host, namespace and options that tcpdump needs to listen on it. */
export interface Tap extends CapturePoint {
  readonly on: string | undefined;
  /**
   * The command prefix that enters the interface's network namespace. Empty for the host's
   * namespace.
   */
  readonly enter: readonly string[];
  readonly interface: Interface;
  /** A pcap-filter(7) expression that limits the capture to the relevant packets. */
  readonly filter?: string | undefined;
  /** The UDP port, if the packets are inside VXLAN here, where no filter would match them. */
  readonly tunnelPort?: number | undefined;
  /** True to capture only packet headers and not put the interface into promiscuous mode. */
  readonly isBrief?: boolean;
}

/**
 * A topology object, such as a container, network or published port, whose packets are captured.
 */
export interface CaptureTarget {
  /** The topology id of the object to capture at, such as `container:web@HOST`. */
  readonly id: string;
  readonly kind: "host" | "container" | "namespace" | "network" | "port" | "member";
  readonly name: string;
  readonly facts: {
    /**
     * For a published port: the address and port on the host, and the container port that they
     * forward to.
     */
    readonly address?: string;
    readonly port?: string;
    readonly containerPort?: string | undefined;
    /** For an etcd member: its URLs for clients and for the other members. */
    readonly client?: string;
    readonly peer?: string;
    /**
     * If the capture target is a Docker network: the network's driver, and its macvlan or ipvlan
     * parent interface if it has one.
     */
    readonly driver?: string;
    readonly parent?: string;
  };
}

/**
 * Returns a tcpdump capture point for each interface of one object in the topology, such as a
 * container, host or network.
 */
export async function tapsAt(inventory: Inventory, node: CaptureTarget): Promise<CapturePath<Tap>> {
  const outside = outsideNamespaces(inventory).find(({ id }) => id === node.id);
  if (!outside) return { places: await tapsOf(inventory, node) };
  // For the namespace that simulates the outside world, capture on the host's end of the veth pair
  // that leads to that namespace.
  const { host, hostInterface } = outside;
  const near = await tapsOf(inventory, {
    id: hostId(host.on),
    kind: "host",
    name: host.name,
    facts: {},
  });
  return { places: near.filter((tap) => tap.interface.name === hostInterface) };
}

/**
 * Returns tcpdump capture points for the interfaces of a path at which a packet changes or enters
 * another container, host or network. Both ends of a veth pair see the same packet, so the end that
 * is a bridge port is skipped.
 */
export async function tapsAlong(
  inventory: Inventory,
  { hops, flow }: Path,
): Promise<CapturePath<Tap>> {
  const outside = outsideNamespaces(inventory);
  const shown = hops.filter(({ netns, device, isTunnelled, direction }) => {
    if (netns.kind === "network") return device.kind === "vxlan";
    return device.master === undefined && !(isTunnelled && direction === "across");
  });
  const taps = shown.map(async (hop): Promise<Tap[]> => {
    const { netns, device, isTunnelled } = hop;
    const node = await nodeIdOfHop(namespaceGraphOf(inventory), hop, hops);
    if (device.state === "down" || outside.some(({ id }) => id === node)) return [];
    const { kind, name, on } = parseNodeId(node);
    const label = kind === "network" && on !== undefined ? `${name}@${on}` : name || netns.name;
    return [
      {
        node,
        name: `${label} ${device.name}`,
        on: netns.host.on,
        enter: netns.enter,
        interface: device,
        tunnelPort: isTunnelled ? hop.flow.port : undefined,
      },
    ];
  });
  const places = [
    ...new Map((await Promise.all(taps)).flat().map((tap) => [tap.interface, tap])).values(),
  ];
  const passed = hops.flatMap((hop) => [
    hop.flow.source ?? "",
    ...hop.device.addresses.map(withoutPrefix),
  ]);
  return {
    places,
    addresses: [
      ...passed,
      ...hops.flatMap((hop) => [hop.nextHop, hop.flow.destination]),
      flow.destination,
    ],
  };
}

/**
 * Returns capture points from a published port to its container, filtered to match the packets of
 * any client of that port.
 */
export async function tapsForPublishedPort(
  inventory: Inventory,
  port: CaptureTarget,
  path: Path,
): Promise<CapturePath<Tap>> {
  const inside = port.facts.containerPort ?? "";
  const filter = `host ${path.flow.destination} and tcp port ${Number.parseInt(inside, 10)}`;
  const behind = (await tapsAlong(inventory, path)).places.map((tap) => ({ ...tap, filter }));
  return { places: [...(await tapsOf(inventory, port)), ...behind] };
}

function outsideNamespaces({
  hosts,
  declarations,
}: Inventory): (NamespaceBehind & { readonly host: ObservedHost })[] {
  const all = hosts.flatMap((host) =>
    (declarations?.namespacesBehind(host.on) ?? []).map((each) => ({ ...each, host })),
  );
  return all.filter(({ isOutside }) => isOutside);
}

async function tapsOf(inventory: Inventory, node: CaptureTarget): Promise<Tap[]> {
  const { id, kind, name, facts } = node;
  const { on, session } = hostIn(inventory, hostOf(id));
  const enter = await netnsExecOf(inventory, node);
  const all = await interfacesOf(session, enter, name);
  const label = kind === "network" && on !== undefined ? `${name}@${on}` : name;
  const taps = (isOwn: (each: Interface) => boolean, filter?: string): Tap[] =>
    all
      .filter((each) => each.state !== "down" && isOwn(each))
      .map((each) => ({
        node: id,
        name: `${label} ${each.name}`,
        on,
        enter,
        interface: each,
        filter,
      }));
  const isAddressed = ({ addresses }: Interface) => addresses.length > 0;
  if (kind === "host") return taps(isAddressed);
  if (kind === "member")
    return taps(isAddressed, `tcp port ${portOf(facts.client)} or tcp port ${portOf(facts.peer)}`);
  if (kind === "port") {
    const receives = (each: Interface) =>
      facts.address === "0.0.0.0"
        ? isAddressed(each) && each.kind !== "bridge"
        : hasAddress(each, facts.address);
    return taps((each) => each.name === "lo" || receives(each), `tcp port ${facts.port}`);
  }
  if (kind !== "network") return taps(({ master }) => master === undefined);
  if (enter.length > 0) return taps((each) => each.kind === "vxlan");
  const { bridge } = await requireNetwork(session, name);
  return taps((each) => each.name === (facts.parent ?? bridge));
}

/** Returns the command prefix that enters the network namespace of a capture target. */
async function netnsExecOf(
  inventory: Inventory,
  { id, kind, name, facts }: CaptureTarget,
): Promise<readonly string[]> {
  const { session, on = "this host" } = hostIn(inventory, hostOf(id));
  if (needsRoot(session)) throw new LabError(`capturing on ${on} needs root`);
  if (kind === "namespace") return netnsExec(name);
  if (facts.driver === "overlay")
    return (await netnsExecOfOverlay(session, (await requireNetwork(session, name)).id)) ?? [];
  if (kind !== "container") return [];
  const container = await requireRunningContainer(session, name);
  const enter = session.local
    ? netnsExecOfContainer(session, container)
    : netnsExecOfProcess(container.pid);
  if (!enter)
    throw new LabError(
      `${name} runs on the engine of another machine; name that machine with --host`,
    );
  return enter;
}

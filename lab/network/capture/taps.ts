import { withoutPrefix } from "../../../components/lib/cidr.ts";
import { hostOf, parseNodeId } from "../../../components/lib/util/nodeId.ts";
import { PORTS } from "../../../components/lib/util/ports.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { LabError } from "../../hosts/errors.ts";
import { type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import { needsRoot, netnsExec, netnsExecOfContainer, netnsExecOfProcess } from "../../hosts/netnsExec.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { netnsExecOfOverlay } from "../../hosts/overlayFacts.ts";
import { networkOf, running } from "../../verify/checks/from.ts";
import { type Context, environmentHost } from "../../verify/findings/context.ts";
import { atlasOf } from "../trace/atlas.ts";
import { objectOf } from "../trace/objects.ts";
import type { Path } from "../trace/path.ts";
import type { Way, Waypoint } from "./journeys.ts";

/** A place, and how tcpdump gets there. */
export interface Tap extends Waypoint {
  readonly on: string | undefined;
  /** The command that enters its network namespace; empty for the host's own. */
  readonly enter: readonly string[];
  readonly interface: Interface;
  /** Selects the object's packets, as in pcap-filter(7). */
  readonly filter?: string | undefined;
  /** Reads only headers, and leaves the interface's mode alone. */
  readonly isBrief?: boolean;
}

export const TUNNEL = `udp port ${PORTS.vxlan}`;

/** All interfaces of one object. */
export async function tapsAt(context: Context, node: TopologyNode): Promise<Way<Tap>> {
  const { topology } = context.outputs;
  if (!isOutside(node)) return { places: await tapsOf(context, node) };
  // The outside is seen at the host's end of its veth pair.
  const link = topology.links.find(({ kind, to }) => kind === "veth" && to === node.id);
  const host = topology.nodes.find(({ id }) => id === link?.from);
  const near = host ? await tapsOf(context, host) : [];
  return { places: near.filter((tap) => tap.interface.name === link?.facts.fromInterface) };
}

/** The interfaces of a path at which a packet looks different, or enters another object: not both ends of each veth pair. */
export async function tapsAlong(context: Context, { hops, flow }: Path): Promise<Way<Tap>> {
  const { nodes } = context.outputs.topology;
  const shown = hops.filter(({ netns, device, isTunnelled, direction }) => {
    if (netns.kind === "network") return device.kind === "vxlan";
    return device.master === undefined && !(isTunnelled && direction === "across");
  });
  const taps = shown.map(async (hop): Promise<Tap[]> => {
    const { netns, device, isTunnelled } = hop;
    const node = await objectOf(atlasOf(context), hop, hops);
    if (device.state === "down" || nodes.some((each) => each.id === node && isOutside(each))) return [];
    const { kind, name, on } = parseNodeId(node);
    const label = kind === "network" && on !== undefined ? `${name}@${on}` : name || netns.name;
    return [
      {
        node,
        name: `${label} ${device.name}`,
        on: netns.host.on,
        enter: netns.enter,
        interface: device,
        filter: isTunnelled ? TUNNEL : undefined,
      },
    ];
  });
  const places = [...new Map((await Promise.all(taps)).flat().map((tap) => [tap.interface, tap])).values()];
  const passed = hops.flatMap((hop) => [hop.flow.source ?? "", ...hop.device.addresses.map(withoutPrefix)]);
  return {
    places,
    addresses: [...passed, ...hops.flatMap((hop) => [hop.nextHop, hop.flow.destination]), flow.destination],
  };
}

/** The interfaces from a published port to its container, for the packets of any client. */
export async function tapsBehind(context: Context, port: TopologyNode, path: Path): Promise<Way<Tap>> {
  const inside = context.outputs.topology.links.find(({ from }) => from === port.id)?.facts.port ?? "";
  const filter = `host ${path.flow.destination} and tcp port ${Number.parseInt(inside, 10)}`;
  const behind = (await tapsAlong(context, path)).places.map((tap) => ({ ...tap, filter }));
  return { places: [...(await tapsOf(context, port)), ...behind] };
}

const isOutside = (node: TopologyNode): boolean => node.kind === "namespace" && node.in === undefined;

async function tapsOf(context: Context, node: TopologyNode): Promise<Tap[]> {
  const { id, kind, name, facts } = node;
  const { on, session } = environmentHost(context, hostOf(id));
  const enter = await netnsExecOf(context, node);
  const all = await interfacesOf(session, enter, name);
  const label = kind === "network" && on !== undefined ? `${name}@${on}` : name;
  const taps = (isOwn: (each: Interface) => boolean, filter?: string): Tap[] =>
    all
      .filter((each) => each.state !== "down" && isOwn(each))
      .map((each) => ({ node: id, name: `${label} ${each.name}`, on, enter, interface: each, filter }));
  const isAddressed = ({ addresses }: Interface) => addresses.length > 0;
  if (kind === "host") return taps(isAddressed);
  if (kind === "member") return taps(isAddressed, `tcp port ${PORTS.etcdClient} or tcp port ${PORTS.etcdPeer}`);
  if (kind === "port") {
    const receives = (each: Interface) =>
      facts.address === "0.0.0.0" ? isAddressed(each) && each.kind !== "bridge" : hasAddress(each, facts.address);
    return taps((each) => each.name === "lo" || receives(each), `tcp port ${facts.port}`);
  }
  if (kind !== "network") return taps(({ master }) => master === undefined);
  if (enter.length > 0) return taps((each) => each.kind === "vxlan");
  const { bridge } = await networkOf(session, name);
  return taps((each) => each.name === (facts.parent ?? bridge));
}

/** The command that enters the network namespace of an object. */
async function netnsExecOf(context: Context, { id, kind, name, facts }: TopologyNode): Promise<readonly string[]> {
  const { session } = environmentHost(context, hostOf(id));
  if (needsRoot(session)) throw new LabError("capturing on this host needs root");
  if (kind === "namespace") return netnsExec(name);
  if (facts.driver === "overlay") return (await netnsExecOfOverlay(session, (await networkOf(session, name)).id)) ?? [];
  if (kind !== "container") return [];
  const container = await running(session, name);
  const enter = session.local ? netnsExecOfContainer(session, container) : netnsExecOfProcess(container.pid);
  if (!enter) throw new LabError(`${name} runs on the engine of another machine; capture there`);
  return enter;
}

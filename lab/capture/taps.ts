import { withoutPrefix } from "../../components/lib/cidr.ts";
import { PORTS } from "../../components/lib/ports.ts";
import { hostOf } from "../../stacks/topology/nodeId.ts";
import type { TopologyNode } from "../../stacks/topology/topology.ts";
import { networkOf, running } from "../checks/from.ts";
import { LabError } from "../cli/errors.ts";
import { type Context, environmentHost } from "../findings/context.ts";
import { type Interface, interfacesOf } from "../observe/interfaces.ts";
import { needsRoot, netnsExec, netnsExecOfContainer, netnsExecOfProcess } from "../observe/netnsExec.ts";
import { hasAddress } from "../observe/observe.ts";
import { netnsExecOfOverlay } from "../observe/overlayFacts.ts";
import { adjacencyOf, type Hop } from "../topology/adjacency.ts";
import type { Place, Way } from "./journeys.ts";

/** A place, and how tcpdump gets there. */
export interface Tap extends Place {
  readonly on: string | undefined;
  /** The command that enters its network namespace; empty for the host's own. */
  readonly enter: readonly string[];
  readonly interface: Interface;
  /** What concerns its object there, as in pcap-filter(7). */
  readonly filter?: string | undefined;
}

export const TUNNEL = `udp port ${PORTS.vxlan}`;

/** All interfaces of one object. */
export async function tapsAt(context: Context, node: TopologyNode): Promise<Way<Tap>> {
  const { topology } = context.outputs;
  if (!isOutside(node)) return { places: await tapsOf(context, node) };
  // The outside is seen at this host's end of its cable.
  const link = topology.links.find(({ kind, to }) => kind === "veth" && to === node.id);
  const near = link ? await tapsOf(context, adjacencyOf(topology).node(link.from)) : [];
  return { places: near.filter((tap) => tap.interface.name === link?.facts.fromInterface) };
}

/** The interfaces that packets pass on these hops, on their way to the address `target`. */
export async function tapsAlong(context: Context, hops: readonly Hop[], target: string | undefined): Promise<Way<Tap>> {
  const found = await Promise.all(
    hops.flatMap((hop) => [tapsOfEnd(context, hop, hop.from), tapsOfEnd(context, hop, hop.to)]),
  );
  const places = [...new Map(found.flat().map((tap) => [`${tap.node} ${tap.name}`, tap])).values()];
  const own = places.flatMap((tap) => tap.interface.addresses.map(withoutPrefix));
  return { places, addresses: target === undefined ? own : [...own, target] };
}

/** The interfaces at one end of a hop. */
async function tapsOfEnd(context: Context, { link, from, to }: Hop, id: string): Promise<Tap[]> {
  const nodeOf = adjacencyOf(context.outputs.topology).node;
  const [node, far] = [nodeOf(id), nodeOf(id === from ? to : from)];
  const side = link?.from === id ? "from" : "to";
  if (link?.kind === "vxlan") {
    const all = await tapsOf(context, nodeOf(node.in ?? ""));
    return all
      .filter((tap) => hasAddress(tap.interface, link.facts[`${side}Address`]))
      .map((tap) => ({ ...tap, filter: TUNNEL }));
  }
  const all = isOutside(node) ? [] : await tapsOf(context, node);
  if (node.kind === "network" || node.kind === "port") return all;
  if (node.kind === "host" && far.kind === "host")
    return all.filter((tap) => hasAddress(tap.interface, node.facts.address));
  if (link?.kind === "publish") {
    const cables = context.outputs.topology.links.filter((each) => each.kind === "veth" && each.from === id);
    const bridges = await Promise.all(cables.map((each) => tapsOf(context, nodeOf(each.to))));
    return [...bridges.flat(), ...all.filter((tap) => tap.interface.name !== "lo")];
  }
  // A container that was connected again has its address on an interface with another name.
  const { addresses = {} } =
    node.kind === "container" ? await running(environmentHost(context, hostOf(id)).session, node.name) : {};
  const byAddress = all.filter((tap) => hasAddress(tap.interface, addresses[far.name]));
  return byAddress.length > 0 ? byAddress : all.filter((tap) => tap.interface.name === link?.facts[`${side}Interface`]);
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
export async function netnsExecOf(
  context: Context,
  { id, kind, name, facts }: TopologyNode,
): Promise<readonly string[]> {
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

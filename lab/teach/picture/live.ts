import {
  type Container,
  hasCompleted,
  sharesContainerNetwork,
  statusOf,
} from "../../hosts/containers.ts";
import { clusterStore } from "../../hosts/engineInfo.ts";
import { etcdMember } from "../../hosts/etcd.ts";
import {
  dnatRulesOfPort,
  isolationRulesOfBridge,
  masqueradeRuleOf,
} from "../../hosts/firewall/needed.ts";
import { type Interface, isUp, usesParentInterface } from "../../hosts/interfaces.ts";
import { hasAddress, observe } from "../../hosts/observe.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import { defaultRoute } from "../../hosts/routes.ts";
import type { HostSession, ObservedHost } from "../../hosts/session.ts";
import { interfacesBySysfs } from "../../hosts/sysfs.ts";
import { hostFaults } from "../../verify/findings/host.ts";
import { presenceOf } from "../../verify/findings/presence.ts";
import type { ModelLink, ModelNode, State } from "./model.ts";

export interface LiveObservation {
  readonly state: State;
  readonly live: Readonly<Record<string, string>>;
}

/** A topology node together with its host. `host` is undefined if the host cannot be inspected. */
export interface NodeOnHost {
  readonly node: ModelNode;
  readonly host: ObservedHost | undefined;
}

const UNKNOWN: LiveObservation = { state: "unknown", live: {} };
const MISSING: LiveObservation = { state: "missing", live: {} };
const stateOf = (up: boolean): State => (up ? "up" : "down");

const withoutEmpty = (
  facts: Readonly<Record<string, string | undefined>>,
): Record<string, string> => {
  const result: Record<string, string> = {};
  for (const [name, value] of Object.entries(facts)) {
    if (value) result[name] = value;
  }
  return result;
};

const observedMembers = new WeakMap<HostSession, ReturnType<typeof etcdMember>>();

/** Asks a host's etcd member once, so that the member's box and the member's links agree. */
function memberOn({ session }: ObservedHost, name: string): ReturnType<typeof etcdMember> {
  const member = observedMembers.get(session) ?? etcdMember({ name, session });
  observedMembers.set(session, member);
  return member;
}

export const canInspectHost = async (host: ObservedHost): Promise<boolean> =>
  (await hostFaults(host)).length === 0;

export const inspectModelNode = async (placed: NodeOnHost): Promise<LiveObservation> =>
  (await ignoreProbeError(observedNode(placed))) ?? UNKNOWN;

export const inspectModelLink = async (
  link: ModelLink,
  from: NodeOnHost,
  to: NodeOnHost,
): Promise<LiveObservation> => (await ignoreProbeError(observedLink(link, from, to))) ?? UNKNOWN;

async function observedNode({ node, host }: NodeOnHost): Promise<LiveObservation> {
  const { kind, name, facts } = node;
  if (kind === "host") {
    return {
      state: stateOf(host !== undefined),
      live: withoutEmpty({ route: host && (await defaultRoute(host.session)) }),
    };
  }
  if (!host) return UNKNOWN;
  if (kind === "port") return inspectPort(host, node);
  if (kind === "member") {
    const member = await memberOn(host, name);
    const isUnknown = member !== undefined && member.healthy === undefined;
    const state = isUnknown ? "unknown" : stateOf(member?.healthy === true);
    return { state, live: withoutEmpty({ role: member?.role }) };
  }
  if (await isCompletedTask({ node, host })) return { state: "up", live: { status: "completed" } };
  if (facts.keeper !== undefined)
    return { state: await presenceOf(host, "container", facts.keeper), live: {} };
  let live: LiveObservation["live"] = {};
  if (kind === "container") live = await containerFacts(host, name);
  else if (kind !== "namespace") live = await networkFacts(host, name);
  return { state: await presenceOf(host, kind, name), live };
}

/**
 * True if the node is a one-off container that has exited successfully. The diagram does not show
 * that container as a fault, and does not inspect the container's links.
 */
async function isCompletedTask({ node, host }: NodeOnHost): Promise<boolean> {
  if (!host || node.facts.oneOff === undefined) return false;
  const container = (await host.session.containers()).get(node.name);
  return container !== undefined && hasCompleted(container);
}

async function containerFacts(
  { session }: ObservedHost,
  name: string,
): Promise<LiveObservation["live"]> {
  const container = (await session.containers()).get(name);
  return container ? { id: container.id.slice(0, 12), status: statusOf(container) } : {};
}

async function networkFacts(
  { session }: ObservedHost,
  name: string,
): Promise<LiveObservation["live"]> {
  const seen = observe(session);
  const network = (await seen.networks()).get(name);
  if (!network) return {};
  const { id, driver, subnets, gateway, options } = network;
  const interfaces = await seen.interfaces();
  const firewall = await seen.firewall();
  const overlay = driver === "overlay" ? await seen.overlay(network) : undefined;
  const bridge = driver === "bridge" ? network.bridge : undefined;
  return withoutEmpty({
    id: id.slice(0, 12),
    driver,
    subnet: subnets.join(", "),
    gateway,
    interface: bridge,
    parent: options.parent,
    mac: interfaces.find((each) => each.name === bridge)?.link.mac,
    vni: overlay && String(overlay.vni),
    mtu: overlay && String(overlay.mtu),
    nat: firewall && masqueradeRuleOf(firewall, subnets[0] ?? "")?.text,
    isolation: firewall && bridge && isolationRulesOfBridge(firewall, bridge)[0]?.text,
    fdb: overlay?.fdb.map(({ mac, host }) => `${mac} behind ${host}`).join(", "),
  });
}

async function inspectPort(
  { session }: ObservedHost,
  { name, facts }: ModelNode,
): Promise<LiveObservation> {
  const { containers, firewall } = observe(session);
  const published = [...(await containers()).values()]
    .filter(({ running }) => running)
    .flatMap((each) => each.published.filter((port) => port.startsWith(`${name}->`)));
  const rules = published.length > 0 ? await firewall() : undefined;
  const nat = rules && dnatRulesOfPort(rules, facts.port ?? "")[0]?.text;
  return {
    state: stateOf(published.length > 0),
    live: withoutEmpty({ published: published.join(", "), nat }),
  };
}

async function observedLink(
  link: ModelLink,
  from: NodeOnHost,
  to: NodeOnHost,
): Promise<LiveObservation> {
  const { host } = from;
  const { host: far } = to;
  if (!host || !far || (await isCompletedTask(from))) return UNKNOWN;
  const { kind, facts } = link;
  if (usesParentInterface(kind)) return inspectParentLink(host, link, from.node, to.node.name);
  if (kind === "veth")
    return to.node.kind === "network"
      ? inspectContainerVeth(host, link, from.node.name, to.node.name)
      : inspectNamespaceVeth(host, link, from.node, to.node);
  if (kind === "store") {
    const store = await clusterStore(host.session);
    return store
      ? { state: stateOf(store.url.startsWith("etcd://")), live: withoutEmpty({ url: store.url }) }
      : UNKNOWN;
  }
  if (kind === "vxlan") return inspectTunnel(from.node.name, host, far);
  if (kind === "peer") {
    const members = await Promise.all([
      memberOn(host, from.node.name),
      memberOn(far, to.node.name),
    ]);
    return { state: stateOf(members.every((member) => member !== undefined)), live: {} };
  }
  const isPort = kind === "publish";
  // Find the link's container. A topology link from a published port ends at the container, and
  // every other kind of link that gets this far starts at the container.
  const containerHost = isPort ? far : host;
  const containerName = isPort ? to.node.name : from.node.name;
  const container = (await containerHost.session.containers()).get(containerName);
  if (!container) return MISSING;
  const { running, published, addresses } = container;
  if (isPort)
    return {
      state: stateOf(running && published.includes(`${from.node.name}->${facts.port}`)),
      live: {},
    };
  if (kind === "shares" && to.node.kind === "container") {
    return sharesContainerNetwork(container) ? { state: stateOf(running), live: {} } : MISSING;
  }
  const networkName = kind === "shares" ? "host" : to.node.name;
  const attached = kind === "link" || networkName in addresses;
  return attached ? { state: stateOf(running), live: {} } : MISSING;
}

/**
 * Returns the network interfaces inside a container. If the container's network namespace cannot be
 * inspected from the host, reads sysfs through the container's shell instead, which gives fewer
 * details.
 */
async function containerInterfaces(
  { session }: ObservedHost,
  container: Container,
): Promise<readonly Interface[]> {
  return (
    (await ignoreProbeError(observe(session).inside(container))) ??
    interfacesBySysfs(session, container.name)
  );
}

/**
 * Inspects the veth pair that connects a container to a network. Prefers the container interface
 * whose peer is a port of the network's bridge. An overlay network keeps its bridge in a separate
 * namespace, so the interface is then matched by its address or name.
 */
async function inspectContainerVeth(
  host: ObservedHost,
  { facts }: ModelLink,
  from: string,
  to: string,
): Promise<LiveObservation> {
  const { containers, networks, interfaces } = observe(host.session);
  const container = (await containers()).get(from);
  const network = (await networks()).get(to);
  const outside = await interfaces();
  if (!container || !network) return MISSING;
  if (!container.running) return { state: "down", live: {} };
  const fromAddress = container.addresses[to];
  const inside = await containerInterfaces(host, container);
  // Every network namespace has a loopback interface, so an empty interface list means that the
  // container could not be inspected.
  if (inside.length === 0) return { state: "unknown", live: withoutEmpty({ fromAddress }) };
  const ends = inside.map((end) => ({
    end,
    peer: outside.find(({ index }) => index === end.peer),
  }));
  const { end, peer } =
    ends.find((each) => each.peer?.master === network.bridge) ??
    ends.find((each) => fromAddress !== undefined && hasAddress(each.end, fromAddress)) ??
    ends.find((each) => each.peer?.master === undefined && each.end.name === facts.fromInterface) ??
    {};
  if (!end) return { ...MISSING, live: withoutEmpty({ fromAddress }) };
  const bridged = network.driver !== "bridge" || peer?.master === network.bridge;
  const live = {
    fromInterface: end.name,
    fromAddress,
    fromMac: end.link.mac,
    toInterface: peer?.name,
  };
  return {
    state: stateOf(isUp(end) && bridged && (!peer || isUp(peer))),
    live: withoutEmpty({ ...live, ...packetsOf(end) }),
  };
}

/**
 * Inspects a link to a macvlan or ipvlan network. The link is either a container's interface on
 * that network, or the network's parent interface on the host.
 */
async function inspectParentLink(
  host: ObservedHost,
  { facts }: ModelLink,
  from: ModelNode,
  network: string,
): Promise<LiveObservation> {
  const { containers, interfaces } = observe(host.session);
  const container = from.kind === "container" ? (await containers()).get(from.name) : undefined;
  if (from.kind === "container" && (!container || !(network in container.addresses)))
    return MISSING;
  if (container?.running === false) return { state: "down", live: {} };
  const all = container ? await containerInterfaces(host, container) : await interfaces();
  if (all.length === 0) return UNKNOWN;
  const found = all.find(({ name }) => name === facts.fromInterface);
  if (!found) return MISSING;
  const live = {
    fromInterface: found.name,
    fromAddress: container?.addresses[network],
    fromMac: found.link.mac,
  };
  return {
    state: stateOf(found.state === "up"),
    live: withoutEmpty({ ...live, ...packetsOf(found) }),
  };
}

const packetsOf = ({ link: { rx, tx } }: Interface) => ({
  rxPackets: rx?.toString(),
  txPackets: tx?.toString(),
});

/**
 * Inspects a veth pair that connects two network namespaces, or that connects a host to the
 * namespace of a simulated outside host.
 */
async function inspectNamespaceVeth(
  { session }: ObservedHost,
  { facts }: ModelLink,
  from: ModelNode,
  to: ModelNode,
): Promise<LiveObservation> {
  const { interfaces, namespaces, inside } = observe(session);
  const existingNamespaces = await namespaces();
  const [fromInterfaces, toInterfaces] = await Promise.all(
    [from, to].map(({ kind, name }) => {
      if (kind === "host") return interfaces();
      return existingNamespaces.includes(name) ? inside(name) : [];
    }),
  );
  const fromEnd = fromInterfaces?.find(({ name }) => name === facts.fromInterface);
  const toEnd = toInterfaces?.find(({ name }) => name === facts.toInterface);
  // A lab simulates an external machine with a network namespace that can be entered only from the
  // container that keeps the namespace alive (`keeper`). For that namespace, judge the veth pair by
  // the host's end alone.
  if (!fromEnd || (!toEnd && to.facts.keeper === undefined)) return MISSING;
  const addressed = ({ addresses }: Interface, expected: string | undefined) =>
    expected !== undefined && addresses.includes(expected);
  const works =
    isUp(fromEnd) &&
    addressed(fromEnd, facts.fromAddress) &&
    (!toEnd || (isUp(toEnd) && addressed(toEnd, facts.toAddress)));
  return {
    state: stateOf(works),
    live: withoutEmpty({
      fromAddress: fromEnd.addresses.join(", ") || "no address",
      fromMac: fromEnd.link.mac,
      toAddress: toEnd && (toEnd.addresses.join(", ") || "no address"),
      toMac: toEnd?.link.mac,
      ...packetsOf(fromEnd),
    }),
  };
}

async function inspectTunnel(
  name: string,
  ...hosts: readonly ObservedHost[]
): Promise<LiveObservation> {
  const [here, there] = await Promise.all(
    hosts.map(async ({ session }) => {
      const { networks, overlay } = observe(session);
      const network = (await networks()).get(name);
      return network && overlay(network);
    }),
  );
  if (!here || !there) return { state: "down", live: {} };
  return {
    state: stateOf(here.vni === there.vni),
    live: { vni: String(here.vni), mtu: String(here.mtu) },
  };
}

import { type Container, hasCompleted, hasJoined, statusOf } from "../../hosts/containers.ts";
import { clusterStore } from "../../hosts/engineInfo.ts";
import { etcdMember } from "../../hosts/etcd.ts";
import { isolationOf, masquerade, publishing } from "../../hosts/firewall/needed.ts";
import { type Interface, isOnParent, isUp } from "../../hosts/interfaces.ts";
import { hasAddress, observe } from "../../hosts/observe.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import { defaultRoute } from "../../hosts/routes.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { interfacesBySysfs } from "../../hosts/sysfs.ts";
import { hostFaults } from "../../verify/findings/host.ts";
import { presenceOf } from "../../verify/findings/presence.ts";
import type { ModelLink, ModelNode, State } from "./model.ts";

export interface LiveObservation {
  readonly state: State;
  readonly live: Readonly<Record<string, string>>;
}

/** A node, and its host if that can be inspected. */
export interface NodeOnHost {
  readonly node: ModelNode;
  readonly host: ObservedHost | undefined;
}

const UNKNOWN: LiveObservation = { state: "unknown", live: {} };
const MISSING: LiveObservation = { state: "missing", live: {} };
const stateOf = (up: boolean): State => (up ? "up" : "down");

const known = (facts: Readonly<Record<string, string | undefined>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(facts).flatMap(([name, value]) => (value ? [[name, value]] : [])),
  );

export const canBeSeen = async (host: ObservedHost): Promise<boolean> =>
  (await hostFaults(host)).length === 0;

export const seeNode = async (placed: NodeOnHost): Promise<LiveObservation> =>
  (await ifSeen(observedNode(placed))) ?? UNKNOWN;

export const seeLink = async (
  link: ModelLink,
  from: NodeOnHost,
  to: NodeOnHost,
): Promise<LiveObservation> => (await ifSeen(observedLink(link, from, to))) ?? UNKNOWN;

async function observedNode({ node, host }: NodeOnHost): Promise<LiveObservation> {
  const { kind, name, facts } = node;
  if (kind === "host") {
    return {
      state: stateOf(host !== undefined),
      live: known({ route: host && (await defaultRoute(host.session)) }),
    };
  }
  if (!host) return UNKNOWN;
  if (kind === "port") return seePort(host, node);
  if (kind === "member") {
    const member = await etcdMember(host.session);
    return { state: stateOf(member?.healthy === true), live: known({ role: member?.role }) };
  }
  if (await isCompletedTask({ node, host })) return { state: "up", live: { status: "completed" } };
  if (facts.keeper !== undefined)
    return { state: await presenceOf(host, "container", facts.keeper), live: {} };
  const live =
    kind === "namespace"
      ? {}
      : await (kind === "container" ? containerFacts : networkFacts)(host, name);
  return { state: await presenceOf(host, kind, name), live };
}

/** A one-off task that has succeeded is no fault, and has no links to look at. */
async function isCompletedTask({ node, host }: NodeOnHost): Promise<boolean> {
  if (!host || node.facts.oneOff === undefined) return false;
  const container = (await observe(host.session).containers()).get(node.name);
  return container !== undefined && hasCompleted(container);
}

async function containerFacts(
  { session }: ObservedHost,
  name: string,
): Promise<LiveObservation["live"]> {
  const container = (await observe(session).containers()).get(name);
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
  const [interfaces, firewall] = [await seen.interfaces(), await seen.firewall()];
  const overlay = driver === "overlay" ? await seen.overlay(network) : undefined;
  const bridge = driver === "bridge" ? network.bridge : undefined;
  return known({
    id: id.slice(0, 12),
    driver,
    subnet: subnets.join(", "),
    gateway,
    interface: bridge,
    parent: options.parent,
    mac: interfaces.find((each) => each.name === bridge)?.link.mac,
    vni: overlay && String(overlay.vni),
    mtu: overlay && String(overlay.mtu),
    nat: firewall && masquerade(firewall, subnets[0] ?? "")?.text,
    isolation: firewall && bridge && isolationOf(firewall, bridge)[0]?.text,
    fdb: overlay?.fdb.map(({ mac, host }) => `${mac} behind ${host}`).join(", "),
  });
}

async function seePort(
  { session }: ObservedHost,
  { name, facts }: ModelNode,
): Promise<LiveObservation> {
  const { containers, firewall } = observe(session);
  const published = [...(await containers()).values()]
    .filter(({ running }) => running)
    .flatMap((each) => each.published.filter((port) => port.startsWith(`${name}->`)));
  const rules = published.length > 0 ? await firewall() : undefined;
  const nat = rules && publishing(rules, facts.port ?? "")[0]?.text;
  return {
    state: stateOf(published.length > 0),
    live: known({ published: published.join(", "), nat }),
  };
}

async function observedLink(
  link: ModelLink,
  from: NodeOnHost,
  to: NodeOnHost,
): Promise<LiveObservation> {
  const [{ host }, { host: far }] = [from, to];
  if (!host || !far || (await isCompletedTask(from))) return UNKNOWN;
  const { kind, facts } = link;
  if (isOnParent(kind)) return seeOnParent(host, link, from.node, to.node.name);
  if (kind === "veth")
    return to.node.kind === "network"
      ? seePlug(host, link, from.node.name, to.node.name)
      : seeCable(host, link, from.node, to.node);
  if (kind === "store") {
    const store = await clusterStore(host.session);
    return store
      ? { state: stateOf(store.url.startsWith("etcd://")), live: known({ url: store.url }) }
      : UNKNOWN;
  }
  if (kind === "vxlan") return seeTunnel(from.node.name, host, far);
  if (kind === "peer") {
    const members = await Promise.all([host, far].map(({ session }) => etcdMember(session)));
    return { state: stateOf(members.every((member) => member !== undefined)), live: {} };
  }
  const isPort = kind === "publish";
  const container = (await observe((isPort ? far : host).session).containers()).get(
    (isPort ? to : from).node.name,
  );
  if (!container) return MISSING;
  const { running, published, addresses } = container;
  if (isPort)
    return {
      state: stateOf(running && published.includes(`${from.node.name}->${facts.port}`)),
      live: {},
    };
  if (kind === "shares" && to.node.kind === "container") {
    return hasJoined(container) ? { state: stateOf(running), live: {} } : MISSING;
  }
  const attached = kind === "link" || (kind === "shares" ? "host" : to.node.name) in addresses;
  return attached ? { state: stateOf(running), live: {} } : MISSING;
}

/**
 * The interfaces in a container. Falls back to the container's own shell, which yields fewer
 * details.
 */
async function insideOf(
  { session }: ObservedHost,
  container: Container,
): Promise<readonly Interface[]> {
  return (
    (await ifSeen(observe(session).inside(container))) ?? interfacesBySysfs(session, container.name)
  );
}

/**
 * A container's veth pair: finds the end whose peer is a port of the bridge. An overlay's ports are
 * in its own namespace.
 */
async function seePlug(
  host: ObservedHost,
  { facts }: ModelLink,
  from: string,
  to: string,
): Promise<LiveObservation> {
  const { containers, networks, interfaces } = observe(host.session);
  const [container, network, outside] = [
    (await containers()).get(from),
    (await networks()).get(to),
    await interfaces(),
  ];
  if (!container || !network) return MISSING;
  if (!container.running) return { state: "down", live: {} };
  const fromAddress = container.addresses[to];
  const inside = await insideOf(host, container);
  // Every namespace has a loopback, so an empty list means that it could not be inspected.
  if (inside.length === 0) return { state: "unknown", live: known({ fromAddress }) };
  const ends = inside.map((end) => ({
    end,
    peer: outside.find(({ index }) => index === end.peer),
  }));
  const { end, peer } =
    ends.find((each) => each.peer?.master === network.bridge) ??
    ends.find((each) => fromAddress !== undefined && hasAddress(each.end, fromAddress)) ??
    ends.find((each) => each.peer?.master === undefined && each.end.name === facts.fromInterface) ??
    {};
  if (!end) return { ...MISSING, live: known({ fromAddress }) };
  const bridged = network.driver !== "bridge" || peer?.master === network.bridge;
  const live = {
    fromInterface: end.name,
    fromAddress,
    fromMac: end.link.mac,
    toInterface: peer?.name,
  };
  return {
    state: stateOf(isUp(end) && bridged && (!peer || isUp(peer))),
    live: known({ ...live, ...packetsOf(end) }),
  };
}

/** A container's interface on its network's parent, or the parent itself. */
async function seeOnParent(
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
  const all = container ? await insideOf(host, container) : await interfaces();
  if (all.length === 0) return UNKNOWN;
  const found = all.find(({ name }) => name === facts.fromInterface);
  if (!found) return MISSING;
  const live = {
    fromInterface: found.name,
    fromAddress: container?.addresses[network],
    fromMac: found.link.mac,
  };
  return { state: stateOf(found.state === "up"), live: known({ ...live, ...packetsOf(found) }) };
}

const packetsOf = ({ link: { rx, tx } }: Interface) => ({
  rxPackets: rx?.toString(),
  txPackets: tx?.toString(),
});

/** A veth pair between two namespaces, or from the host to the namespace of an outside host. */
async function seeCable(
  { session }: ObservedHost,
  { facts }: ModelLink,
  from: ModelNode,
  to: ModelNode,
): Promise<LiveObservation> {
  const { interfaces, namespaces, inside } = observe(session);
  const there = await namespaces();
  const [own, other] = await Promise.all(
    [from, to].map(({ kind, name }) =>
      kind === "host" ? interfaces() : there.includes(name) ? inside(name) : [],
    ),
  );
  const [a, b] = [
    own?.find(({ name }) => name === facts.fromInterface),
    other?.find(({ name }) => name === facts.toInterface),
  ];
  // Only the keeper can enter the namespace of an outside host, so the end on the host decides.
  if (!a || (!b && to.facts.keeper === undefined)) return MISSING;
  const addressed = ({ addresses }: Interface, expected: string | undefined) =>
    expected !== undefined && addresses.includes(expected);
  const whole =
    isUp(a) &&
    addressed(a, facts.fromAddress) &&
    (!b || (isUp(b) && addressed(b, facts.toAddress)));
  return {
    state: stateOf(whole),
    live: known({
      fromAddress: a.addresses.join(", ") || "no address",
      fromMac: a.link.mac,
      toAddress: b && (b.addresses.join(", ") || "no address"),
      toMac: b?.link.mac,
      ...packetsOf(a),
    }),
  };
}

async function seeTunnel(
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

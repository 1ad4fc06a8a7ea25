import { COMPOSE_SERVICE } from "../../../../components/lib/util/dockerNames.ts";
import { nameInTopology, serviceName } from "../../../hosts/containers.ts";
import { type Advice, deliberate, type Finding, onHost, problem } from "../../../hosts/finding.ts";
import { isOnParent } from "../../../hosts/interfaces.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { keepsContainersApart, type Network } from "../../../hosts/networks.ts";
import { chainedWithAnd, operands, runOn, type Shell, sh } from "../../../hosts/shell.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { givingWayOut, joiningEachOther, joiningNetwork } from "../exposingFixes.ts";
import { proxyOf } from "../proxy.ts";
import { nameOn, networksBetween, targetFor } from "./targets.ts";

// Causes in Docker's terms: the kernel does what the networks' settings ask for.

async function networksOf(
  graph: NamespaceGraph,
  { host, kind, containers: [owner] }: Netns,
): Promise<Network[]> {
  return (await graph.hostNamespaces(host)).networks.filter(
    ({ name }) => kind === "container" && owner && name in owner.addresses,
  );
}

/**
 * The name that the engine knows; a namespace is named after a label, if its container is a swarm
 * task.
 */
const ownerOf = ({ name, containers: [owner] }: Netns): string => owner?.name ?? name;

const talks = (network: Network): boolean =>
  network.name !== "bridge" && network.subnets.length > 0 && !keepsContainersApart(network);

const isSealed = (networks: readonly Network[]): boolean =>
  networks.length > 0 && networks.every(({ internal, driver }) => internal || driver === "null");

/**
 * The option that keeps a Compose service's name on another network, unless a different service has
 * that name there.
 */
async function aliasOn(network: string, { host, containers: [owner] }: Netns): Promise<string[]> {
  const service = owner?.labels[COMPOSE_SERVICE];
  if (service === undefined) return [];
  const isTaken = [...(await host.session.containers()).values()].some(({ details }) =>
    details.aliases[network]?.includes(service),
  );
  return isTaken ? [] : ["--alias", service];
}

/** What a client has asked for. */
export interface ClientRequest {
  /** A name or an address. */
  readonly target: string;
  /** The port in the target's own namespace, which differs from a published port. */
  readonly port?: number | undefined;
}

/**
 * How to give two containers a user-defined network in common, and what the client must connect to
 * afterwards.
 */
export async function joining(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
  asked?: ClientRequest,
): Promise<Advice & Pick<Finding, "connectTo">> {
  const { network, advice } = await networkToShare(graph, from, to);
  const [container] = to.containers;
  if (!asked || !container || network === undefined) return advice;
  const { closed } = await networksBetween(graph, from, to);
  const aliases = container.details.aliases[network] ?? (await aliasOn(network, to)).slice(1);
  const names = closed.length > 0 ? [] : [nameInTopology(container), ...aliases];
  if ([container.addresses[network], ...names].includes(asked.target)) return advice;
  return { ...advice, connectTo: withPort(nameOn(network, from, container, closed), asked) };
}

const withPort = (target: string, { port }: ClientRequest): string =>
  port === undefined ? target : `${target}:${port}`;

async function networkToShare(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
): Promise<{ readonly network?: string; readonly advice: Advice }> {
  const [own, theirs] = [await networksOf(graph, from), await networksOf(graph, to)];
  const connect = async (network: string, netns: Netns, present: readonly Network[]) => [
    ...(present.some(({ driver }) => driver === "null")
      ? [sh`docker network disconnect none ${ownerOf(netns)}`]
      : []),
    sh`docker network connect ${[...(await aliasOn(network, netns)), ...operands(network, ownerOf(netns))]}`,
  ];
  const on = ({ host }: Netns, commands: readonly Shell[]) =>
    runOn(host.on, chainedWithAnd(commands));
  const known = await Promise.all(
    [from, to].map(async ({ host }) => (await graph.hostNamespaces(host)).networks),
  );
  const usable = (network: Network) =>
    talks(network) && known.every((all) => all.some(({ id }) => id === network.id));
  // Neither gets a way out that it did not have.
  const suits = (present: readonly Network[]) => (network: Network) =>
    usable(network) && (network.internal || !isSealed(present));
  const [there, here] = [theirs.find(suits(own)), own.find(suits(theirs))];
  if (there)
    return {
      network: there.name,
      advice: joiningNetwork(on(from, await connect(there.name, from, own))),
    };
  if (here)
    return {
      network: here.name,
      advice: joiningNetwork(on(to, await connect(here.name, to, theirs))),
    };
  if (from.host !== to.host) {
    return { advice: joiningNetwork(sh`connect both to an overlay network, or publish a port`) };
  }
  const name = `${from.name}-${to.name}`;
  const commands = [
    sh`docker network create ${[...([own, theirs].some(isSealed) ? ["--internal"] : []), ...operands(name)]}`,
    ...(await connect(name, from, own)),
    ...(await connect(name, to, theirs)),
  ];
  return { network: name, advice: joiningEachOther(on(from, commands), from, to) };
}

const names = (networks: readonly Network[]): string =>
  networks.map(({ name }) => name).join(", ") || "no network";

/** Why Docker keeps a sender from a target; nothing if it does not. */
export async function keptApart(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns | undefined,
  asked?: ClientRequest,
): Promise<Finding[]> {
  if (from === to) return [];
  if (from.kind === "container" && to?.kind === "container")
    return containersApart(graph, from, to, asked);
  const inner = from.kind === "container" ? from : to;
  if (inner?.kind !== "container") return [];
  const isWithHost = from.host === to?.host && [from.kind, to.kind].includes("host");
  return onHost(inner.host.on, await keptInside(graph, inner, isWithHost, inner === from));
}

async function containersApart(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
  asked: ClientRequest | undefined,
): Promise<Finding[]> {
  const { open, closed } = await networksBetween(graph, from, to);
  if (open.length > 0) return asked ? addressElsewhere(graph, from, to, asked) : [];
  const advice = await joining(graph, from, to, asked);
  if (closed.length > 0) {
    const what = `the network ${names(closed)} has enable_icc=false, which keeps its containers apart`;
    return [deliberate(problem("network-icc", what, advice))];
  }
  const own = await networksOf(graph, from);
  const theirs = await networksOf(graph, to);
  const what = `no shared network: ${from.name} is on ${names(own)}, and ${to.name} on ${names(theirs)}`;
  const found = problem("network-unshared", what, advice);
  if (!isSealed(own) && !isSealed(theirs)) return [found];
  const sealed = isSealed(own) ? from : to;
  return [
    deliberate({
      ...found,
      caution: `${sealed.name} is cut off from the outside; ${advice.caution}`,
    }),
  ];
}

/**
 * The two have an open network in common, but the client uses the target's address on another
 * network.
 */
async function addressElsewhere(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
  asked: ClientRequest,
): Promise<Finding[]> {
  const { open, closed } = await networksBetween(graph, from, to);
  const addresses = to.containers[0]?.addresses ?? {};
  const network = Object.keys(addresses).find((name) => addresses[name] === asked.target);
  const isNetwork = ({ name }: Network) => name === network;
  if (network === undefined || open.some(isNetwork)) return [];
  const obstacle = closed.some(isNetwork)
    ? "which has enable_icc=false"
    : `which ${from.name} is not on`;
  const shared = open
    .map(({ name }) => `${name}, where ${to.name} is ${addresses[name]}`)
    .join("; ");
  const what = `${asked.target} is the address of ${to.name} on ${network}, ${obstacle}; the two share ${shared}`;
  const target = await targetFor(graph, from, to);
  return [problem("address-unshared", what, target && sh`connect to ${withPort(target, asked)}`)];
}

async function keptInside(
  graph: NamespaceGraph,
  inner: Netns,
  isWithHost: boolean,
  isSender: boolean,
): Promise<Finding[]> {
  const networks = await networksOf(graph, inner);
  const [first] = networks;
  const connect = sh`docker network connect bridge ${ownerOf(inner)}`;
  if (!first)
    return [
      problem("network-none", `${inner.name} is on no network`, givingWayOut(connect, inner)),
    ];
  if (first.driver === "null") {
    const fix = sh`docker network disconnect none ${ownerOf(inner)} && ${connect}`;
    return [
      deliberate(
        problem("network-none", `${inner.name} is on the network none`, givingWayOut(fix, inner)),
      ),
    ];
  }
  if (isWithHost && networks.every(({ driver }) => isOnParent(driver))) {
    const what = `a host and its ${first.driver} containers cannot reach each other through the parent ${first.options.parent}`;
    return [problem("network-parent", what, joiningNetwork(connect))];
  }
  if (isWithHost || !isSealed(networks)) return [];
  const fix = (isSender && (await throughProxy(graph, inner, networks))) || connect;
  const what = `${inner.name} is only on the internal network ${names(networks)}`;
  return [deliberate(problem("network-internal", what, givingWayOut(fix, inner)))];
}

/**
 * The way out that an internal network already has: the sender's proxy, or a neighbour that may be
 * one.
 */
async function throughProxy(
  graph: NamespaceGraph,
  { host, containers: [own] }: Netns,
  internal: readonly Network[],
): Promise<Shell | undefined> {
  const proxy = own && (proxyOf(own, "https") ?? proxyOf(own, "http"));
  if (proxy) return sh`make the program use its proxy ${proxy.name}:${proxy.port}`;
  const open = (await graph.hostNamespaces(host)).networks.filter((each) => !each.internal);
  const exits = [...(await host.session.containers()).values()].filter(({ addresses }) =>
    [internal, open].every((some) => some.some(({ name }) => addresses[name])),
  );
  return exits.length > 0
    ? sh`use a proxy in a container that has a way out: ${exits.map(serviceName)}`
    : undefined;
}

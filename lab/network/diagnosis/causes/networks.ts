import {
  type Advice,
  COMPOSE_SERVICE,
  chainedWithAnd,
  type Finding,
  markAsDeliberate,
  markAsPlaced,
  operands,
  problem,
  runOn,
  type Shell,
  sh,
  withHostInFixes,
} from "../../../../components/internal/index.ts";
import { nameInTopology, serviceName } from "../../../hosts/containers.ts";
import { usesParentInterface } from "../../../hosts/interfaces.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { keepsContainersApart, type Network } from "../../../hosts/networks.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import type { Path } from "../../trace/path.ts";
import { publicationOn } from "../../trace/published.ts";
import {
  joinNetworkAdvice,
  newSharedNetworkAdvice,
  outsideAccessAdvice,
} from "../exposingFixes.ts";
import { proxyOf } from "../proxy.ts";
import { connectAdvice, dnsNameOnNetwork, networksBetween, targetFor } from "./targets.ts";

// Finds the Docker network settings that explain a failed connection. In these cases nothing is
// broken: the kernel blocks the packets because the networks' settings require that.

async function networksOf(
  graph: NamespaceGraph,
  { host, kind, containers: [owner] }: Netns,
): Promise<Network[]> {
  return (await graph.hostNamespaces(host)).networks.filter(
    ({ name }) => kind === "container" && owner && name in owner.addresses,
  );
}

/**
 * Returns the Docker name of the container that owns a network namespace. For a swarm task, the
 * name that is displayed for the namespace comes from a container label and cannot be used in
 * `docker` commands.
 */
const ownerOf = ({ name, containers: [owner] }: Netns): string => owner?.name ?? name;

const connectsContainersByName = (network: Network): boolean =>
  network.name !== "bridge" && network.subnets.length > 0 && !keepsContainersApart(network);

const isSealed = (networks: readonly Network[]): boolean =>
  networks.length > 0 && networks.every(({ internal, driver }) => internal || driver === "null");

/**
 * Returns the `--alias` option that keeps a container's Compose service name when it joins
 * `network`. Returns no option if a container on that network already has the alias.
 */
async function aliasOn(network: string, { host, containers: [owner] }: Netns): Promise<string[]> {
  const service = owner?.labels[COMPOSE_SERVICE];
  if (service === undefined) return [];
  const isTaken = [...(await host.session.containers()).values()].some(({ details }) =>
    details.aliases[network]?.includes(service),
  );
  return isTaken ? [] : ["--alias", service];
}

export interface ClientRequest {
  /** The host name or IP address that the client used. */
  readonly target: string;
  /** The port inside the target's namespace, not the published port on the host. */
  readonly port?: number | undefined;
}

/**
 * Returns the fix that puts two containers on a common user-defined network. If the client must use
 * a different name afterwards, `connectTo` holds that name.
 */
export async function sharedNetworkAdvice(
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
  return {
    ...advice,
    connectTo: withPort(dnsNameOnNetwork(network, from, container, closed), asked),
  };
}

const withPort = (target: string, { port }: ClientRequest): string =>
  port === undefined ? target : `${target}:${port}`;

async function networkToShare(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
): Promise<{ readonly network?: string; readonly advice: Advice }> {
  const own = await networksOf(graph, from);
  const theirs = await networksOf(graph, to);
  const connect = async (network: string, netns: Netns, present: readonly Network[]) => {
    const steps: Shell[] = [];
    if (present.some(({ driver }) => driver === "null"))
      steps.push(sh`docker network disconnect none ${ownerOf(netns)}`);
    const alias = await aliasOn(network, netns);
    steps.push(sh`docker network connect ${[...alias, ...operands(network, ownerOf(netns))]}`);
    return steps;
  };
  const on = ({ host }: Netns, commands: readonly Shell[]) =>
    runOn(host.on, chainedWithAnd(commands));
  const known = await Promise.all(
    [from, to].map(async ({ host }) => (await graph.hostNamespaces(host)).networks),
  );
  const usable = (network: Network) =>
    connectsContainersByName(network) &&
    known.every((all) => all.some(({ id }) => id === network.id));
  // For a container without outside access, suggest joining only an internal network. Any other
  // network would give the container outside access.
  const suits = (present: readonly Network[]) => (network: Network) =>
    usable(network) && (network.internal || !isSealed(present));
  const targetNetwork = theirs.find(suits(own));
  const senderNetwork = own.find(suits(theirs));
  if (targetNetwork)
    return {
      network: targetNetwork.name,
      advice: joinNetworkAdvice(on(from, await connect(targetNetwork.name, from, own))),
    };
  if (senderNetwork)
    return {
      network: senderNetwork.name,
      advice: joinNetworkAdvice(on(to, await connect(senderNetwork.name, to, theirs))),
    };
  if (from.host !== to.host) {
    return {
      advice: joinNetworkAdvice(
        markAsPlaced(sh`connect both to an overlay network, or publish a port`),
      ),
    };
  }
  const name = `${from.name}-${to.name}`;
  const options = [own, theirs].some(isSealed) ? ["--internal"] : [];
  const commands = [
    sh`docker network create ${[...options, ...operands(name)]}`,
    ...(await connect(name, from, own)),
    ...(await connect(name, to, theirs)),
  ];
  return { network: name, advice: newSharedNetworkAdvice(on(from, commands), from, to) };
}

const names = (networks: readonly Network[]): string =>
  networks.map(({ name }) => name).join(", ") || "no network";

/**
 * Reports the Docker network settings that isolate a sender from its target. Returns no findings if
 * Docker allows the connection.
 */
export async function networkIsolationFaults(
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
  return withHostInFixes(inner.host.on, await keptInside(graph, inner, isWithHost, inner === from));
}

/**
 * Like {@link networkIsolationFaults}, for a traced path. The client of a published port needs a
 * way to the host, and no network in common with the container.
 */
export async function isolationOnPath(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns | undefined,
  path: Path,
  target: string,
): Promise<Finding[]> {
  const publication = await publicationOn(graph, path);
  const asked = { target, port: path.flow.port };
  return networkIsolationFaults(graph, from, publication?.root ?? to, asked);
}

async function containersApart(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
  asked: ClientRequest | undefined,
): Promise<Finding[]> {
  const { open, closed } = await networksBetween(graph, from, to);
  if (open.length > 0) return asked ? addressElsewhere(graph, from, to, asked) : [];
  const advice = await sharedNetworkAdvice(graph, from, to, asked);
  if (closed.length > 0) {
    const what = `the network ${names(closed)} has enable_icc=false, which keeps its containers apart`;
    return [markAsDeliberate(problem("network-icc", what, advice))];
  }
  const own = await networksOf(graph, from);
  const theirs = await networksOf(graph, to);
  const what = `no shared network: ${from.name} is on ${names(own)}, and ${to.name} on ${names(theirs)}`;
  const found = problem("network-unshared", what, advice);
  if (!isSealed(own) && !isSealed(theirs)) return [found];
  const sealed = isSealed(own) ? from : to;
  return [
    markAsDeliberate({
      ...found,
      caution: `${sealed.name} is cut off from the outside; ${advice.caution}`,
    }),
  ];
}

/**
 * Reports a client that shares a usable network with its target, but connects to the target's
 * address on a different network.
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
  const what =
    `${asked.target} is the address of ${to.name} on ${network}, ` +
    `${obstacle}; the two share ${shared}`;
  const target = await targetFor(graph, from, to);
  return [
    problem("address-unshared", what, target && connectAdvice(sh`${withPort(target, asked)}`)),
  ];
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
      problem(
        "network-none",
        `${inner.name} is on no network`,
        outsideAccessAdvice(connect, inner),
      ),
    ];
  if (first.driver === "null") {
    const fix = sh`docker network disconnect none ${ownerOf(inner)} && ${connect}`;
    return [
      markAsDeliberate(
        problem(
          "network-none",
          `${inner.name} is on the network none`,
          outsideAccessAdvice(fix, inner),
        ),
      ),
    ];
  }
  if (isWithHost && networks.every(({ driver }) => usesParentInterface(driver))) {
    const what =
      `a host and its ${first.driver} containers cannot reach ` +
      `each other through the parent ${first.options.parent}`;
    return [problem("network-parent", what, joinNetworkAdvice(connect))];
  }
  if (isWithHost || !isSealed(networks)) return [];
  const fix = (isSender && (await throughProxy(graph, inner, networks))) || connect;
  const what = `${inner.name} is only on the internal network ${names(networks)}`;
  return [markAsDeliberate(problem("network-internal", what, outsideAccessAdvice(fix, inner)))];
}

/**
 * Suggests an existing way out of an internal network: the sender's configured HTTP proxy, or a
 * container that is also on a non-internal network and may run a proxy.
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

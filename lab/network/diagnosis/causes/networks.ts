import { COMPOSE_SERVICE } from "../../../../components/lib/util/dockerNames.ts";
import { serviceName } from "../../../hosts/containers.ts";
import { deliberate, type Finding, onHost, problem } from "../../../hosts/finding.ts";
import { isOnParent } from "../../../hosts/interfaces.ts";
import type { Netns } from "../../../hosts/netns.ts";
import type { Network } from "../../../hosts/networks.ts";
import { inTurn, operands, runOn, type Shell, sh } from "../../../hosts/shell.ts";
import { bridge } from "../../drivers/bridge.ts";
import type { Atlas } from "../../trace/atlas.ts";
import { sharedNetworks } from "../../trace/ends.ts";
import type { Path } from "../../trace/path.ts";
import { proxyOf } from "../proxy.ts";

// Causes in Docker's terms: the kernel does what the networks' settings ask for.

async function networksOf(atlas: Atlas, { host, kind, containers: [owner] }: Netns): Promise<Network[]> {
  return (await atlas.census(host)).networks.filter(
    ({ name }) => kind === "container" && owner && name in owner.addresses,
  );
}

/** The name that the engine knows; a namespace is named after a label, if its container is a swarm task. */
const ownerOf = ({ name, containers: [owner] }: Netns): string => owner?.name ?? name;

const talks = ({ name, subnets, options }: Network): boolean =>
  name !== "bridge" && subnets.length > 0 && options["com.docker.network.bridge.enable_icc"] !== "false";

const isSealed = (networks: readonly Network[]): boolean =>
  networks.length > 0 && networks.every(({ internal, driver }) => internal || driver === "null");

/** The option that keeps a Compose service's name on another network, unless a different service has that name there. */
async function aliasOn(network: string, { host, containers: [owner] }: Netns): Promise<string[]> {
  const service = owner?.labels[COMPOSE_SERVICE];
  if (service === undefined) return [];
  const isTaken = [...(await host.session.containers()).values()].some(({ details }) =>
    details.aliases[network]?.includes(service),
  );
  return isTaken ? [] : ["--alias", service];
}

/** The commands that give two containers a user-defined network in common. */
export async function joining(atlas: Atlas, from: Netns, to: Netns): Promise<Shell> {
  const [own, theirs] = [await networksOf(atlas, from), await networksOf(atlas, to)];
  const connect = async (network: string, netns: Netns, present: readonly Network[]) => [
    ...(present.some(({ driver }) => driver === "null") ? [sh`docker network disconnect none ${ownerOf(netns)}`] : []),
    sh`docker network connect ${[...(await aliasOn(network, netns)), ...operands(network, ownerOf(netns))]}`,
  ];
  const on = ({ host }: Netns, commands: readonly Shell[]) => runOn(host.on, inTurn(commands));
  const known = await Promise.all([from, to].map(async ({ host }) => (await atlas.census(host)).networks));
  const usable = (network: Network) => talks(network) && known.every((all) => all.some(({ id }) => id === network.id));
  // Neither gets a way out that it did not have.
  const suits = (present: readonly Network[]) => (network: Network) =>
    usable(network) && (network.internal || !isSealed(present));
  const [there, here] = [theirs.find(suits(own)), own.find(suits(theirs))];
  if (there) return on(from, await connect(there.name, from, own));
  if (here) return on(to, await connect(here.name, to, theirs));
  if (from.host !== to.host) return sh`connect both to an overlay network, or publish a port`;
  const name = `${from.name}-${to.name}`;
  return on(from, [
    sh`docker network create ${[...([own, theirs].some(isSealed) ? ["--internal"] : []), ...operands(name)]}`,
    ...(await connect(name, from, own)),
    ...(await connect(name, to, theirs)),
  ]);
}

const names = (networks: readonly Network[]): string => networks.map(({ name }) => name).join(", ") || "no network";

/** Why Docker keeps a sender from a target; nothing if it does not. */
export async function keptApart(atlas: Atlas, from: Netns, to: Netns | undefined): Promise<Finding[]> {
  if (from === to) return [];
  if (from.kind === "container" && to?.kind === "container") return containersApart(atlas, from, to);
  const inner = from.kind === "container" ? from : to;
  if (inner?.kind !== "container") return [];
  const isWithHost = from.host === to?.host && [from.kind, to.kind].includes("host");
  return onHost(inner.host.on, await keptInside(atlas, inner, isWithHost, inner === from));
}

async function containersApart(atlas: Atlas, from: Netns, to: Netns): Promise<Finding[]> {
  const [own, theirs] = [await networksOf(atlas, from), await networksOf(atlas, to)];
  const shared = await sharedNetworks(atlas, from, to);
  const fix = await joining(atlas, from, to);
  if (shared.length === 0) {
    const found = problem(
      "network-unshared",
      `no shared network: ${from.name} is on ${names(own)}, and ${to.name} on ${names(theirs)}`,
      fix,
    );
    const sealed = isSealed(own) ? from : isSealed(theirs) ? to : undefined;
    const caution = "a container that joins a network reaches all others on it, and they reach it";
    return [
      sealed ? deliberate(found, `${sealed.name} is cut off from the outside; ${caution}`) : { ...found, caution },
    ];
  }
  const closed = own.filter(
    ({ name, options }) => shared.includes(name) && options["com.docker.network.bridge.enable_icc"] === "false",
  );
  if (closed.length < shared.length) return [];
  const what = `the network ${names(closed)} has enable_icc=false, which keeps its containers apart`;
  return [
    deliberate(
      problem("network-icc", what, fix),
      `the fix opens all ports of ${from.name} and ${to.name} to each other`,
    ),
  ];
}

async function keptInside(atlas: Atlas, inner: Netns, isWithHost: boolean, isSender: boolean): Promise<Finding[]> {
  const networks = await networksOf(atlas, inner);
  const [first] = networks;
  const connect = sh`docker network connect bridge ${ownerOf(inner)}`;
  const exposure = `on another network, ${inner.name} could reach any address`;
  if (!first) return [problem("network-none", `${inner.name} is on no network`, connect)];
  if (first.driver === "null") {
    const fix = sh`docker network disconnect none ${ownerOf(inner)} && ${connect}`;
    return [deliberate(problem("network-none", `${inner.name} is on the network none`, fix), exposure)];
  }
  if (isWithHost && networks.every(({ driver }) => isOnParent(driver))) {
    const what = `a host and its ${first.driver} containers cannot reach each other through the parent ${first.options.parent}`;
    return [problem("network-parent", what, connect)];
  }
  if (isWithHost || !isSealed(networks)) return [];
  const fix = (isSender && (await throughProxy(atlas, inner, networks))) || connect;
  return [
    deliberate(
      problem("network-internal", `${inner.name} is only on the internal network ${names(networks)}`, fix),
      exposure,
    ),
  ];
}

/** The way out that an internal network already has: the sender's proxy, or a neighbour that may be one. */
async function throughProxy(
  atlas: Atlas,
  { host, containers: [own] }: Netns,
  internal: readonly Network[],
): Promise<Shell | undefined> {
  const proxy = own && (proxyOf(own, "https") ?? proxyOf(own, "http"));
  if (proxy) return sh`make the program use its proxy ${proxy.name}:${proxy.port}`;
  const open = (await atlas.census(host)).networks.filter((each) => !each.internal);
  const exits = [...(await host.session.containers()).values()].filter(({ addresses }) =>
    [internal, open].every((some) => some.some(({ name }) => addresses[name])),
  );
  return exits.length > 0 ? sh`use a proxy in a container that has a way out: ${exits.map(serviceName)}` : undefined;
}

/** The rules that the engine has written for the bridges on a path, and that are gone. */
export async function lostRules(atlas: Atlas, { hops }: Path): Promise<Finding[]> {
  const found = hops.map(async (hop) => {
    const network = hop.device.kind === "bridge" ? await atlas.networkOf(hop) : undefined;
    const { host } = hop.netns;
    return network?.driver === "bridge" ? onHost(host.on, await bridge.findings(host, network)) : [];
  });
  return (await Promise.all(found)).flat().filter(({ id }) => id.startsWith("engine-"));
}

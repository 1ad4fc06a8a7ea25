import { bridge } from "../../networks/bridge.ts";
import { type Finding, onHost, problem } from "../../observe/finding.ts";
import { isOnParent } from "../../observe/interfaces.ts";
import type { Netns } from "../../observe/netns.ts";
import type { Network } from "../../observe/networks.ts";
import { inTurn, operands, runOn, type Shell, sh } from "../../observe/shell.ts";
import type { Atlas } from "../../trace/atlas.ts";
import { sharedNetworks } from "../../trace/ends.ts";
import type { Path } from "../../trace/path.ts";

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

/** The commands that give two containers a user-defined network in common. */
export async function joining(atlas: Atlas, from: Netns, to: Netns): Promise<Shell> {
  const [own, theirs] = [await networksOf(atlas, from), await networksOf(atlas, to)];
  const connect = (network: string, netns: Netns, present: readonly Network[]) => [
    ...(present.some(({ driver }) => driver === "null") ? [sh`docker network disconnect none ${ownerOf(netns)}`] : []),
    sh`docker network connect ${operands(network, ownerOf(netns))}`,
  ];
  const on = ({ host }: Netns, commands: readonly Shell[]) => runOn(host.on, inTurn(commands));
  const known = await Promise.all([from, to].map(async ({ host }) => (await atlas.census(host)).networks));
  const usable = (network: Network) => talks(network) && known.every((all) => all.some(({ id }) => id === network.id));
  const [there, here] = [theirs.find(usable), own.find(usable)];
  if (there) return on(from, connect(there.name, from, own));
  if (here) return on(to, connect(here.name, to, theirs));
  if (from.host !== to.host) return sh`connect both to an overlay network, or publish a port`;
  const name = `${from.name}-${to.name}`;
  return on(from, [
    sh`docker network create ${operands(name)}`,
    ...connect(name, from, own),
    ...connect(name, to, theirs),
  ]);
}

/** Why Docker keeps a sender from a target; nothing if it does not. */
export async function keptApart(atlas: Atlas, from: Netns, to: Netns | undefined): Promise<Finding[]> {
  const [own, theirs] = [await networksOf(atlas, from), to ? await networksOf(atlas, to) : []];
  const names = (networks: readonly Network[]) => networks.map(({ name }) => name).join(", ") || "no network";
  if (from === to) return [];
  if (from.kind === "container" && to?.kind === "container") {
    const shared = await sharedNetworks(atlas, from, to);
    const fix = await joining(atlas, from, to);
    if (shared.length === 0)
      return [
        problem(
          "network-unshared",
          `no shared network: ${from.name} is on ${names(own)}, and ${to.name} on ${names(theirs)}`,
          fix,
        ),
      ];
    const closed = own.filter(
      ({ name, options }) => shared.includes(name) && options["com.docker.network.bridge.enable_icc"] === "false",
    );
    return closed.length === shared.length
      ? [
          problem(
            "network-icc",
            `the network ${names(closed)} has enable_icc=false, which keeps its containers apart`,
            fix,
          ),
        ]
      : [];
  }
  const [inner, networks] = from.kind === "container" ? [from, own] : [to, theirs];
  const [first] = networks;
  if (inner?.kind !== "container") return [];
  const isWithHost = from.host === to?.host && [from.kind, to.kind].includes("host");
  const connect = sh`docker network connect bridge ${ownerOf(inner)}`;
  const fault = (id: string, what: string, fix = connect) => onHost(inner.host.on, [problem(id, what, fix)]);
  if (!first) return fault("network-none", `${inner.name} is on no network`);
  if (first.driver === "null")
    return fault(
      "network-none",
      `${inner.name} is on the network none`,
      sh`docker network disconnect none ${ownerOf(inner)} && ${connect}`,
    );
  if (isWithHost && networks.every(({ driver }) => isOnParent(driver)))
    return fault(
      "network-parent",
      `a host and its ${first.driver} containers cannot reach each other through the parent ${first.options.parent}`,
    );
  return !isWithHost && networks.every(({ internal }) => internal)
    ? fault("network-internal", `${inner.name} is only on the internal network ${names(networks)}`)
    : [];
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

import {
  chainedWithAnd,
  type Finding,
  isInside,
  networkOf,
  operands,
  problem,
  type Shell,
  sh,
  withoutPrefix,
} from "../../../../components/internal/index.ts";
import type { Interface } from "../../../hosts/interfaces.ts";
import { commandIn, type Netns, sysctlIn } from "../../../hosts/netns.ts";
import type { Route } from "../../../hosts/routeLookup.ts";
import { routesCovering } from "../../../hosts/tables.ts";
import { interfaceDown } from "../../faults/interfaceDown.ts";
import { containersAt } from "../../trace/containers.ts";
import { nearestAddress } from "../../trace/ends.ts";
import type { NamespaceGraph, Nic } from "../../trace/namespaceGraph.ts";
import { describePathEnding, type Hop, type Path } from "../../trace/path.ts";
import { ownAddressFor } from "../../trace/trace.ts";
import { bypassTableAdvice, enableForwardingAdvice, sourceNatAdvice } from "../exposingFixes.ts";
import { temporaryAdvice } from "../lasting.ts";

const DISCARDING = ["blackhole", "unreachable", "prohibit"];

function routeArguments({ type, dst, gateway, dev, table }: Route): Shell {
  const options: string[] = [];
  if (gateway) options.push("via", gateway);
  if (dev) options.push("dev", dev);
  if (table) options.push("table", table);
  return sh`${type === "unicast" ? [] : type} ${dst} ${options}`;
}

export const interfacesOnSubnetOf = ({ interfaces }: Netns, address: string): Interface[] =>
  interfaces.filter(({ addresses }) => addresses.some((own) => isInside(networkOf(own), address)));

export async function forwardingOff({ ending, at, hops }: Path): Promise<Finding[]> {
  const name = hops.at(-1)?.device.name;
  if (
    ending !== "no-route" ||
    name === undefined ||
    (await sysctlIn(at, `conf/${name}/forwarding`)) !== "0"
  )
    return [];
  const setting =
    (await sysctlIn(at, "ip_forward")) === "0"
      ? "net.ipv4.ip_forward"
      : `net/ipv4/conf/${name}/forwarding`;
  return [
    problem(
      "ip-forward",
      `${at.name} does not forward packets: ${setting} is 0`,
      enableForwardingAdvice(at, setting),
    ),
  ];
}

/** Reports routes that discard a packet, or divert it from the link on which its destination is. */
export async function wrongRoutes(graph: NamespaceGraph, path: Path): Promise<Finding[]> {
  for (const hop of path.hops) {
    const { netns, device, route, flow } = hop;
    const { destination } = flow;
    if (!route || route.type === "local") continue;
    const others = await specificRoutes(netns, destination);
    const network = await graph.networkOf(hop);
    const hidden = others.find(({ dev }) => dev !== device.name);
    if (network && hidden && path.ending === "no-neighbour")
      return [await overlap(netns, network.name, hidden)];
    const attached = await linksTo(graph, netns, destination);
    const [link] = attached;
    if (!link || (attached.includes(device) && route.gateway === undefined)) continue;
    return [await diversion(graph, hop, route, link)];
  }
  const { at, flow, ending } = path;
  if (ending === "no-route") {
    const discarding = (await routesCovering(at, flow.destination))
      .filter(({ type }) => DISCARDING.includes(type))
      .map(routeArguments);
    return discarding.map((route) =>
      problem(
        "route-wrong",
        `${at.name} discards the packet by its route ${route}`,
        commandIn(at, sh`ip route del ${route}`),
      ),
    );
  }
  return ending === "no-neighbour" ? hiddenByOwnNetwork(graph, path) : [];
}

/**
 * Returns the interfaces behind which an address may be. If several interfaces of a host have the
 * subnet of a container's address, only the bridge of the container's network leads to it.
 */
async function linksTo(graph: NamespaceGraph, netns: Netns, address: string): Promise<Interface[]> {
  const attached = interfacesOnSubnetOf(netns, address);
  if (netns.kind !== "host" || attached.length < 2) return attached;
  const owners = await containersAt(graph, netns.host, [address]);
  for (const device of attached) {
    const network = await graph.networkOf({ netns, device });
    if (network && owners.some(({ addresses }) => addresses[network.name] === address))
      return [device];
  }
  return attached;
}

async function specificRoutes(netns: Netns, destination: string): Promise<Route[]> {
  const routes = await routesCovering(netns, destination);
  return routes.filter(({ dst, type }) => dst !== "default" && type === "unicast");
}

/**
 * Reports a route that takes the packets for a container away from the container's network. Unlike
 * the routes of `wrongRoutes`, such a route is a fault even if no probe has failed.
 */
export async function divertedFromContainer(
  graph: NamespaceGraph,
  path: Path | undefined,
): Promise<Finding[]> {
  for (const hop of path?.hops ?? []) {
    const { netns, device, route, flow } = hop;
    if (!route || route.type === "local") continue;
    const attached = await linksTo(graph, netns, flow.destination);
    const [link] = attached;
    if (!link || attached.includes(device)) continue;
    const owners = await containersAt(graph, netns.host, [flow.destination]);
    if (owners.length > 0) return [await diversion(graph, hop, route, link)];
  }
  return [];
}

/** Reports that `route` diverts a packet from `link`, on which the packet's destination is. */
async function diversion(
  graph: NamespaceGraph,
  hop: Hop,
  route: Route,
  link: Interface,
): Promise<Finding> {
  const { netns, device, flow } = hop;
  const { destination } = flow;
  const forgotten = await forgottenBridgeFault(graph, hop, link);
  if (forgotten) return forgotten;
  const taken = (await specificRoutes(netns, destination)).find(
    ({ dev, gateway }) => dev === device.name && gateway === route.gateway,
  );
  const what =
    `${destination} is on ${link.name} of ${netns.name}, ` +
    `but the route ${routeArguments(taken ?? route)} sends its packets elsewhere`;
  const { table = "main" } = route;
  const subnet = await dockerSubnetOf(graph, { netns, device: link }, destination);
  if (subnet !== undefined && table !== "main")
    return problem("route-wrong", what, bypassTableAdvice(netns, subnet, table));
  const direct = routeArguments({
    type: "unicast",
    dst: destination,
    dev: link.name,
    table: route.table,
  });
  const advice = temporaryAdvice(netns, "network", sh`ip route replace ${direct}`);
  return problem("route-wrong", what, advice);
}

/** Matches the name that Docker derives for a bridge from its network's id. */
const DOCKER_BRIDGE_NAME = /^br-[\da-f]{12}$/;

/**
 * Reports that a packet for `link` leaves by a bridge that Docker has created and then forgotten,
 * as after the loss of its data folder. A bridge with ports may belong to a second engine, and does
 * not count.
 */
async function forgottenBridgeFault(
  graph: NamespaceGraph,
  { netns, device, flow }: Hop,
  link: Interface,
): Promise<Finding | undefined> {
  const network = await graph.networkOf({ netns, device: link });
  const { networks } = await graph.hostNamespaces(netns.host);
  const forgotten = interfacesOnSubnetOf(netns, flow.destination).filter(
    ({ kind, name }) =>
      kind === "bridge" &&
      DOCKER_BRIDGE_NAME.test(name) &&
      !networks.some(({ bridge }) => bridge === name) &&
      !netns.interfaces.some(({ master }) => master === name),
  );
  if (!network || !forgotten.includes(device)) return undefined;
  const names = forgotten.map(({ name }) => name);
  const what =
    `the route of ${netns.name} to ${flow.destination} leads to ${device.name} instead of ` +
    `${link.name}, the bridge of the network ${network.name}; ` +
    `Docker has forgotten ${names.join(" and ")}, with the same subnet`;
  // With one bridge deleted, the route of the next forgotten bridge would come first.
  const deletions = names.map((name) => sh`ip link delete dev ${name}`);
  return problem("bridge-forgotten", what, commandIn(netns, chainedWithAnd(deletions)));
}

/** Returns the link's subnet that contains `address`, if the link belongs to a Docker network. */
async function dockerSubnetOf(
  graph: NamespaceGraph,
  link: Nic,
  address: string,
): Promise<string | undefined> {
  const own = link.device.addresses.find((each) => isInside(networkOf(each), address));
  if (own === undefined) return undefined;
  const isEndpoint = link.netns.containers.some(({ addresses }) =>
    Object.values(addresses).includes(withoutPrefix(own)),
  );
  const isBridge = (await graph.networkOf(link)) !== undefined;
  return isEndpoint || isBridge ? networkOf(own) : undefined;
}

/**
 * Reports a Docker subnet that overlaps a route of the host. The container then searches for the
 * address on its own bridge network, although the host routes that address elsewhere.
 */
async function hiddenByOwnNetwork(graph: NamespaceGraph, { hops, flow }: Path): Promise<Finding[]> {
  const last = hops.at(-1);
  const network = last?.nextHop === flow.destination ? await graph.networkOf(last) : undefined;
  if (!last || network?.driver !== "bridge") return [];
  const routes = await specificRoutes(last.netns, flow.destination);
  const hidden = routes.find(({ dev }) => dev !== network.bridge);
  return hidden ? [await overlap(last.netns, network.name, hidden)] : [];
}

async function overlap(root: Netns, network: string, hidden: Route): Promise<Finding> {
  const isUsed =
    network === "bridge" ||
    [...(await root.host.session.containers()).values()].some(
      ({ addresses }) => network in addresses,
    );
  const advice =
    network === "bridge"
      ? sh`set bip in /etc/docker/daemon.json to a subnet`
      : sh`create ${network} again with a --subnet`;
  const what =
    `the subnet of the Docker network ${network} overlaps ` +
    `the route ${routeArguments(hidden)} of ${root.name}`;
  return problem(
    "subnet-overlap",
    what,
    isUsed
      ? sh`${advice} outside ${hidden.dst}`
      : commandIn(root, sh`docker network rm ${operands(network)}`),
  );
}

/**
 * Reports source NAT that gives a container's packets a different source address than the host uses
 * for its own packets.
 */
export async function otherNatSource({ translations, hops }: Path): Promise<Finding[]> {
  const made = translations.find(
    ({ netns, before, after }) => netns.kind === "host" && before.source !== after.source,
  );
  const exit = hops.find(({ netns, route }) => netns === made?.netns && route);
  const own = made && (await ownAddressFor(made.netns, made.after.destination));
  if (!made?.before.source || !exit || own === undefined || own === made.after.source) return [];
  const what =
    `${made.netns.name} sends its own packets from ${own}, but NAT gives ` +
    `this packet the source ${made.after.source}, which gets no reply`;
  return [problem("nat-source", what, sourceNatAdvice(exit, made.before.source, own))];
}

/**
 * Reports where and why a path ends before its target. `router` is a neighbouring namespace that is
 * known to reach the destination; the fix uses it as the gateway.
 */
export async function deadEnd(
  graph: NamespaceGraph,
  path: Path,
  router?: Netns,
): Promise<Finding[]> {
  const { ending, at, flow } = path;
  const what =
    describePathEnding(path) ??
    `${flow.destination} is also an address of ${at.name}, which gets the packet`;
  const last = path.hops.at(-1);
  const network =
    ending === "no-neighbour" &&
    last?.nextHop === flow.destination &&
    !graph.inventory.declarations &&
    (await graph.networkOf(last));
  if (network) {
    const claimed =
      `${flow.destination} is in the subnet ${network.subnets.join(", ")} ` +
      `of the Docker network ${network.name}, and no container has it`;
    return [
      problem(
        "neighbour-missing",
        claimed,
        sh`for a container, use its name; for another machine, give ${network.name} another subnet`,
      ),
    ];
  }
  if (ending !== "no-route") {
    const ids = {
      delivered: "address-twice",
      leaves: "route-missing",
      loop: "route-loop",
      "no-neighbour": "neighbour-missing",
    };
    return [problem(ids[ending], what)];
  }
  const [link] = interfacesOnSubnetOf(at, flow.destination);
  if (link?.state === "down")
    return [interfaceDown({ role: "way out", name: link.name, netns: at })];
  // If a route to the destination exists although `ip route get` failed, the kernel refused the
  // lookup for another reason, such as the packet's source address.
  if ((await routesCovering(at, flow.destination)).length > 0)
    return [
      problem(
        "route-refused",
        `${at.name} refuses to route from ${flow.source ?? "itself"} to ${flow.destination} ` +
          `(${path.error}); check its ip rule list and rp_filter setting`,
      ),
    ];
  const neighbour = router ?? (await onlyNeighbour(graph, at));
  const isBackward = path.hops.some(({ netns }) => netns === neighbour);
  const gateway = neighbour && !isBackward && (await nearestAddress(graph, at, neighbour));
  let next: Shell | undefined;
  if (link) next = sh`dev ${link.name}`;
  else if (gateway && interfacesOnSubnetOf(at, gateway).length > 0) next = sh`via ${gateway}`;
  return [
    problem(
      "route-missing",
      what,
      next && temporaryAdvice(at, "network", sh`ip route add ${flow.destination} ${next}`),
    ),
  ];
}

/**
 * Returns the namespace at the other end of a namespace's only veth pair, if that neighbour has
 * addresses on several interfaces and so could be a router.
 */
async function onlyNeighbour(graph: NamespaceGraph, netns: Netns): Promise<Netns | undefined> {
  const [device, ...more] = netns.interfaces.filter(({ kind }) => kind === "veth");
  if (!device || more.length > 0) return undefined;
  const neighbour = (await graph.peerOf({ netns, device }))?.netns;
  if (!neighbour) return undefined;
  const addressed = neighbour.interfaces.filter(
    ({ addresses, name }) => name !== "lo" && addresses.length > 0,
  );
  return addressed.length > 1 ? neighbour : undefined;
}

import { distance } from "fastest-levenshtein";
import {
  COMPOSE_PROJECT,
  COMPOSE_SERVICE,
  type Finding,
  markAsDeliberate,
  operands,
  problem,
  sh,
  withHostInFixes,
} from "../../../../components/internal/index.ts";
import {
  type Container,
  nameInTopology,
  sharesContainerNetwork,
} from "../../../hosts/containers.ts";
import { changeMount, type EtcFile } from "../../../hosts/etc/read.ts";
import { isVpn } from "../../../hosts/interfaces.ts";
import { EMBEDDED_DNS, type Resolver } from "../../../hosts/resolver.ts";
import { stoppedFaults } from "../../faults/containerState.ts";
import { containersAround, hostOfContainer } from "../../trace/containers.ts";
import { nearestAddress, type PathEndpoint, sharedNetworks } from "../../trace/ends.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { useDockerDnsAdvice } from "../exposingFixes.ts";
import { staleNamespaceFaults } from "./joined.ts";
import { networkIsolationFaults, sharedNetworkAdvice } from "./networks.ts";
import { connectAdvice, targetFor } from "./targets.ts";

export const DOCKER_HOST_ALIAS = "host.docker.internal";

/**
 * Returns every name that a user might use for a container, including names that DNS does not
 * resolve.
 */
const namesFor = (container: Container): string[] => [
  container.name,
  nameInTopology(container),
  container.labels[COMPOSE_SERVICE] ?? container.name,
  container.details.hostname,
  ...Object.values(container.details.aliases).flat(),
];

/**
 * Returns the container that `name` most likely refers to. Several Compose projects may each have a
 * `db`, so the sender's project wins, then an exact container name, then a running container.
 */
export async function likeliestContainerNamed(
  graph: NamespaceGraph,
  { netns, container }: PathEndpoint,
  name: string,
): Promise<Container | undefined> {
  // Only a container can reach the containers of another host, through an overlay.
  const all = container
    ? await containersAround(graph, netns.host)
    : [...(await netns.host.session.containers()).values()];
  const isInProject = ({ labels }: Container) =>
    labels[COMPOSE_PROJECT] === container?.labels[COMPOSE_PROJECT];
  const likeliestFirst = (a: Container, b: Container) =>
    Number(isInProject(b)) - Number(isInProject(a)) ||
    Number(b.name === name) - Number(a.name === name) ||
    Number(b.running) - Number(a.running);
  return all.filter((each) => namesFor(each).includes(name)).sort(likeliestFirst)[0];
}

/**
 * True if the endpoint is a container on a user-defined network, where Docker provides its embedded
 * DNS server.
 */
export const hasEmbeddedDns = ({ netns }: PathEndpoint): boolean =>
  netns.kind === "container" &&
  Object.keys(netns.containers[0]?.addresses ?? {}).some(
    (network) => !["bridge", "none"].includes(network),
  );

export function wrongNameServerFaults(
  from: PathEndpoint,
  { servers, settings }: Resolver,
): Finding[] {
  if (!from.container || !hasEmbeddedDns(from) || servers[0] === EMBEDDED_DNS) return [];
  const what =
    `/etc/resolv.conf in ${from.name} names ${servers.join(", ") || "no server"}, ` +
    `and only Docker's ${EMBEDDED_DNS} knows containers`;
  const line = sh`nameserver ${EMBEDDED_DNS}`;
  // A name server on the container's loopback, or one that a VPN client in the container uses, was
  // configured on purpose. So the suggested fix does not overwrite /etc/resolv.conf.
  if (servers[0]?.startsWith("127.") || from.netns.interfaces.some(isVpn)) {
    const fix = sh`use an address, or let that server forward container names to ${EMBEDDED_DNS}`;
    return [markAsDeliberate(problem("name-server", what, useDockerDnsAdvice(fix, from.name)))];
  }
  const fix =
    settings.copy === undefined
      ? changeMount(settings, from.container, sh`remove it, or use a file that has ${line}`)
      : sh`echo ${line} >${settings.copy}`;
  return withHostInFixes(from.netns.host.on, [
    markAsDeliberate(problem("name-server", what, useDockerDnsAdvice(fix, from.name))),
  ]);
}

export async function hostNameMissing(
  graph: NamespaceGraph,
  { name, netns }: PathEndpoint,
  container: Container,
  hosts: EtcFile | undefined,
): Promise<Finding[]> {
  const gateway = await nearestAddress(graph, netns, (await graph.hostNamespaces(netns.host)).root);
  const what = `${name} does not know ${DOCKER_HOST_ALIAS}: on Linux, Docker adds that name only on request`;
  if (gateway === undefined) return [problem("name-host", what)];
  if (!hosts)
    return [
      problem(
        "name-host",
        what,
        sh`create ${container.name} again with --add-host ${DOCKER_HOST_ALIAS}:host-gateway`,
      ),
    ];
  const line = sh`${gateway} ${DOCKER_HOST_ALIAS}`;
  if (hosts.copy === undefined) {
    return withHostInFixes(netns.host.on, [
      problem("name-host", what, changeMount(hosts, container, sh`use a file that has ${line}`)),
    ]);
  }
  const caution =
    `the entry lasts until ${name} restarts; ` +
    `to keep it, add --add-host ${DOCKER_HOST_ALIAS}:host-gateway`;
  return withHostInFixes(netns.host.on, [
    problem("name-host", what, { fix: sh`echo ${line} >>${hosts.copy}`, caution }),
  ]);
}

/**
 * Explains why Docker's DNS does not resolve a name to the container that the user meant, when the
 * sender looks the name up. Returns no findings if the name should resolve.
 */
export async function unresolvedContainerFaults(
  graph: NamespaceGraph,
  from: PathEndpoint,
  name: string,
  meant: Container,
): Promise<Finding[]> {
  const host = await hostOfContainer(graph, from.netns.host, meant);
  if (!meant.running) return stoppedFaults(graph.inventory, host, meant);
  const stale = await staleNamespaceFaults(graph.inventory, host, meant);
  if (stale.length > 0) return stale;
  const to = await graph.ofContainer(host, meant);
  const [owner] = to.containers;
  if (sharesContainerNetwork(meant) && owner && to.kind === "container") {
    const what = `${meant.name} uses the network of ${owner.name}, so it has no DNS name of its own`;
    const target = to === from.netns ? "127.0.0.1" : await targetFor(graph, from.netns, to);
    const advice = target
      ? connectAdvice(sh`${target}`)
      : await sharedNetworkAdvice(graph, from.netns, to, { target: name });
    return [problem("name-unknown", what, advice)];
  }
  if (from.netns.kind === "host" || to.kind === "host") {
    const what =
      `${from.netns.kind === "host" ? from.name : meant.name} ` +
      "is on the network host, which has no container names";
    const address = await nearestAddress(graph, from.netns, to);
    return [problem("name-unknown", what, address && connectAdvice(sh`${address}`))];
  }
  const shared = await sharedNetworks(graph, from.netns, to);
  if (shared.length === 0) return networkIsolationFaults(graph, from.netns, to, { target: name });
  const network = shared.find((each) => each !== "bridge");
  if (network === undefined) {
    const what = `${from.name} and ${meant.name} share only the default bridge, which has no names`;
    return [
      problem(
        "name-default-bridge",
        what,
        await sharedNetworkAdvice(graph, from.netns, to, { target: name }),
      ),
    ];
  }
  const aliases = (meant.details.aliases[network] ?? []).filter(
    (each) => !meant.id.startsWith(each) || each === name,
  );
  if ([nameInTopology(meant), meant.name, ...aliases].includes(name)) return [];
  const what = `on the network ${network}, ${meant.name} does not have the name ${name}`;
  const options = [...aliases, name].map((each) => sh`--alias ${each}`);
  const both = operands(network, meant.name);
  const fix = sh`docker network disconnect ${both} && docker network connect ${options} ${both}`;
  const caution =
    `the fix ends the connections of ${meant.name} on ${network}; ` +
    `if clients use its address, add --ip ${meant.addresses[network]} to the second command`;
  return withHostInFixes(host.on, [problem("container-name", what, { fix, caution })]);
}

/**
 * Reports a name that does not resolve, and suggests the most similar container name or alias on
 * the sender's networks.
 */
export async function unknownName(
  graph: NamespaceGraph,
  { name: sender, netns }: PathEndpoint,
  name: string,
): Promise<Finding> {
  const networks = Object.keys(netns.containers[0]?.addresses ?? {}).filter(
    (each) => each !== "bridge",
  );
  const all = networks.length > 0 ? await containersAround(graph, netns.host) : [];
  const known = all.flatMap((each) =>
    networks.flatMap((network) =>
      each.addresses[network] ? [...(each.details.aliases[network] ?? []), each.name] : [],
    ),
  );
  const [near] = known
    .filter((each) => each !== name && distance(each, name) <= Math.ceil(name.length / 3))
    .sort((a, b) => distance(a, name) - distance(b, name));
  return problem(
    "name-unknown",
    `${sender} does not know the name ${name}`,
    near && connectAdvice(sh`${near}`),
  );
}

/**
 * Reports a name that resolves to services of several Compose projects. Replicas of one service are
 * not reported, because they share their name on purpose.
 */
export function ambiguousName(
  { container }: PathEndpoint,
  name: string,
  owners: readonly Container[],
): Finding[] {
  const projects = new Set(owners.flatMap(({ labels }) => labels[COMPOSE_PROJECT] ?? []));
  if (projects.size < 2 || !owners.some(({ labels }) => labels[COMPOSE_SERVICE] === name))
    return [];
  const own = owners.find(
    ({ labels }) => labels[COMPOSE_PROJECT] === container?.labels[COMPOSE_PROJECT],
  );
  const what =
    `${name} is the name of ${owners.map((each) => each.name).join(" and ")}, ` +
    "of different projects, and clients get any of them";
  return [
    problem(
      "name-ambiguous",
      what,
      own ? connectAdvice(sh`${own.name}`) : sh`use the name of one of these containers`,
    ),
  ];
}

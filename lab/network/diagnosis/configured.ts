import { isIP } from "node:net";
import type { Finding } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import type { Netns } from "../../hosts/netns.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { diagnosePausedContainers, stoppedFaults } from "../faults/containerState.ts";
import type { Inventory } from "../inventory.ts";
import { containersAt, hostOfContainer } from "../trace/containers.ts";
import { nearestAddress, type PathEndpoint } from "../trace/ends.ts";
import type { NamedEndpoint } from "../trace/named.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { flowOf, isLoopback } from "../trace/path.ts";
import { RecordedNamespaceGraph } from "../trace/recordedNamespaceGraph.ts";
import { proxiedFlow } from "../trace/trace.ts";
import {
  DOCKER_HOST_ALIAS,
  hostNameMissing,
  likeliestContainerNamed,
  unknownName,
  unresolvedContainerFaults,
} from "./causes/names.ts";
import { networkIsolationFaults } from "./causes/networks.ts";
import { socketCauses } from "./causes/sockets.ts";
import { firstFindingsOf } from "./firstOf.ts";
import type { TargetService } from "./service.ts";

/**
 * Finds causes of a failing connection from the engine's records and /proc alone, without sending
 * packets. Used for a stopped container or a user without root. An empty result does not prove that
 * the connection works.
 */
export async function configuredFaults(
  inventory: Inventory,
  { id, container, host }: NamedEndpoint,
  name: string,
  service: TargetService,
): Promise<Finding[]> {
  const graph = new RecordedNamespaceGraph(inventory);
  const { root } = await graph.hostNamespaces(host);
  const netns = container ? await graph.ofContainer(root.host, container) : root;
  const from: PathEndpoint = { id, name: container?.name ?? root.name, netns, container };
  const owner = netns.kind === "container" ? netns.containers[0] : container;
  const target = (owner && listedAs(owner, name)) ?? name;
  const arrive = (to: Netns, address?: string) => arrivalFaults(graph, netns, to, address, service);
  const netnsOf = async (other: Container) =>
    graph.ofContainer(await hostOfContainer(graph, host, other), other);

  if (target === "localhost") {
    const found = await arrive(netns, "127.0.0.1");
    return found.length > 0 && (await arrive(netns, "::1")).length > 0 ? found : [];
  }
  if (isLoopback(target)) return arrive(netns, target);
  if (target === "host") return arrive(root);
  if (target === "host-gateway")
    return arrive(root, (await root.host.session.networks()).get("bridge")?.gateway);
  if (root.interfaces.some((each) => hasAddress(each, target))) return arrive(root, target);
  if (isIP(target)) {
    const [holder] = await containersAt(graph, root.host, [target]);
    return holder
      ? arrive(await netnsOf(holder), target)
      : networkIsolationFaults(graph, netns, undefined);
  }
  // If the container mounts a custom /etc/hosts or /etc/resolv.conf, any name may resolve, so
  // report no name resolution problem.
  if (container?.details.mounts.some((path) => /^\/etc(\/hosts|\/resolv\.conf)?$/.test(path)))
    return [];
  if (container && target === DOCKER_HOST_ALIAS)
    return hostNameMissing(graph, from, container, undefined);

  const linked = owner?.details.links.get(target);
  const meant = await likeliestContainerNamed(graph, from, linked ?? target);
  if (meant && !meant.running)
    return stoppedFaults(inventory, await hostOfContainer(graph, host, meant), meant);
  if (meant) {
    return firstFindingsOf(
      () =>
        container && !linked && meant !== container
          ? unresolvedContainerFaults(graph, from, target, meant)
          : [],
      async () => arrive(await netnsOf(meant)),
    );
  }
  // No container has the target's name, but an external name server may still resolve it. So report
  // the name as unknown only if it looks like a misspelled container name.
  const unknown = await unknownName(graph, from, target);
  return unknown.fix && !target.includes(".")
    ? [unknown]
    : networkIsolationFaults(graph, netns, undefined);
}

/** Returns the address that a container's `--add-host` option assigns to `name`. */
const listedAs = ({ details }: Container, name: string): string | undefined =>
  details.extraHosts.find((entry) => entry.split(/[:=]/)[0] === name)?.slice(name.length + 1);

async function arrivalFaults(
  graph: NamespaceGraph,
  from: Netns,
  at: Netns,
  given: string | undefined,
  service: TargetService,
): Promise<Finding[]> {
  const apart = await networkIsolationFaults(
    graph,
    from,
    at,
    given === undefined ? undefined : { target: given, port: service.port },
  );
  const address = given ?? (await nearestAddress(graph, from, at));
  if (apart.length > 0 || !address || service.port === undefined) return apart;
  const flow = flowOf(address, service);
  const proxied = await proxiedFlow({ ending: "delivered", at, flow });
  const arrival = proxied
    ? { at: await graph.ofContainer(at.host, proxied.container), flow: proxied.flow }
    : { at, flow };
  return firstFindingsOf(
    () => diagnosePausedContainers(arrival.at).faults,
    () => socketCauses(graph, proxied ? at : from, arrival),
  );
}

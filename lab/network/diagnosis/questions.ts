import { isIP } from "node:net";
import { type Finding, nodeId, problem, sh } from "../../../components/internal/index.ts";
import { nameInTopology, SERVICE_LABEL } from "../../hosts/containers.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import { diagnosePausedContainers, stoppedFaults } from "../faults/containerState.ts";
import { containersAt } from "../trace/containers.ts";
import {
  destinationBetween,
  type PathEndpoint,
  pathEndpointOf,
  sharedNetworks,
} from "../trace/ends.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { reachAddresses, reachTarget } from "./addresses.ts";
import { likeliestContainerNamed, unresolvedContainerFaults } from "./causes/names.ts";
import { networkIsolationFaults } from "./causes/networks.ts";
import { firstFindingsOf } from "./firstOf.ts";
import { lookUp } from "./lookup.ts";
import { type Diagnosis, mergeDiagnoses } from "./reach.ts";
import type { TargetService } from "./service.ts";

/** Diagnoses whether one endpoint, such as a container or host, can reach another endpoint. */
export async function reachObject(
  graph: NamespaceGraph,
  from: PathEndpoint,
  to: PathEndpoint,
  service: TargetService,
): Promise<Diagnosis> {
  const { address, port: published } = await destinationBetween(graph, from, to);
  if (address === undefined) {
    const faults = await firstFindingsOf(
      () => networkIsolationFaults(graph, from.netns, to.netns),
      () => [problem("address-missing", `${to.name} has no address`)],
    );
    return mergeDiagnoses({ faults });
  }
  const { root } = await graph.hostNamespaces(to.netns.host);
  const target =
    published === undefined
      ? { address, netns: to.netns, ...service }
      : { address, netns: root, port: published };
  return mergeDiagnoses(
    await reachTarget(graph, from.netns, target),
    diagnosePausedContainers(to.netns),
  );
}

/**
 * Diagnoses whether a container can resolve another container's name. Runs no lookup unless Docker
 * should provide the name, through a shared user-defined network or a legacy link.
 */
export async function diagnoseContainerName(
  graph: NamespaceGraph,
  from: PathEndpoint,
  { netns, container }: PathEndpoint,
): Promise<Diagnosis> {
  if (!container) return mergeDiagnoses();
  const network = (await sharedNetworks(graph, from.netns, netns)).find(
    (each) => each !== "bridge",
  );
  const [linked] =
    [...(from.container?.details.links ?? [])].find(([, target]) => target === container.name) ??
    [];
  const name = network === undefined ? linked : (container.labels[SERVICE_LABEL] ?? container.name);
  return name === undefined ? mergeDiagnoses() : lookUp(graph, from, name);
}

/**
 * Diagnoses whether an endpoint can reach a host name or IP address, resolving the name as the
 * endpoint's programs would.
 */
export async function reachName(
  graph: NamespaceGraph,
  from: PathEndpoint,
  name: string,
  service: TargetService,
): Promise<Diagnosis> {
  if (isIP(name)) return reachAddresses(graph, from, name, [name], service);
  // Only containers can resolve container names. If the sender is a host or a namespace, treat a
  // container's name as that container's address.
  const meant =
    from.container || name === "localhost"
      ? undefined
      : await ignoreProbeError(likeliestContainerNamed(graph, from, name));
  if (meant && !meant.running)
    return mergeDiagnoses({ faults: await stoppedFaults(graph.inventory, from.netns.host, meant) });
  if (meant)
    return reachObject(
      graph,
      from,
      await pathEndpointOf(graph, nodeId("container", nameInTopology(meant), from.netns.host.on)),
      service,
    );
  const found = await lookUp(graph, from, name);
  if (found.addresses.length === 0) return found;
  const reached = mergeDiagnoses(
    found,
    await reachAddresses(graph, from, name, found.addresses, service),
  );
  const shadowed =
    reached.faults.length > 0 && !graph.inventory.declarations
      ? await shadowedName(graph, from, name, found.addresses)
      : [];
  return shadowed.length > 0 ? { ...reached, faults: shadowed } : reached;
}

/**
 * Reports a container name that resolves to some other address, because of /etc/hosts or an
 * external name server.
 */
async function shadowedName(
  graph: NamespaceGraph,
  from: PathEndpoint,
  name: string,
  addresses: readonly string[],
): Promise<Finding[]> {
  const meant = from.container && (await likeliestContainerNamed(graph, from, name));
  if (!meant?.running || meant === from.container || meant.details.networkMode === "host")
    return [];
  if ((await containersAt(graph, from.netns.host, addresses)).length > 0) return [];
  const what =
    `in ${from.name}, ${name} is ${addresses.join(", ")}, ` +
    `which is not the container ${meant.name}`;
  return firstFindingsOf(
    () => unresolvedContainerFaults(graph, from, name, meant),
    () => [
      problem(
        "name-shadowed",
        what,
        sh`create ${from.name} again without its --add-host or extra_hosts for ${name}`,
      ),
    ],
  );
}

import { isIPv4 } from "node:net";
import { problem, sh, withHostInFixes } from "../../../components/internal/index.ts";
import { type Container, publishedPorts } from "../../hosts/containers.ts";
import { LabError } from "../../hosts/errors.ts";
import type { Netns } from "../../hosts/netns.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { lookUpRoute } from "../../hosts/routeLookup.ts";
import { stoppedFaults } from "../faults/containerState.ts";
import { findNamed } from "../trace/named.ts";
import { type NamespaceGraph, nicNamed } from "../trace/namespaceGraph.ts";
import { flowOf, isLoopback } from "../trace/path.ts";
import { publicationOn } from "../trace/published.ts";
import { traceArrival } from "../trace/trace.ts";
import { unpublishedListenerFaults } from "./causes/sockets.ts";
import { type Diagnosis, mergeDiagnoses, probeLastLink } from "./reach.ts";
import type { TargetService } from "./service.ts";
import { diagnoseWithoutProbes } from "./unsent.ts";

/**
 * Diagnoses whether a client on another machine can reach a port of this host or a container's
 * published port. Reads routes, firewall rules and sockets, and sends no packet to the client. Only
 * the link from the host to the container is probed.
 */
export async function reachFromOutside(
  graph: NamespaceGraph,
  source: string,
  name: string,
  service: TargetService,
): Promise<Diagnosis> {
  const { inventory } = graph;
  const addressed = isIPv4(name) && !isLoopback(name) ? await graph.hostAt(name) : undefined;
  const named = addressed ? undefined : await findNamed(inventory, name);
  const root = addressed ?? (await graph.hostNamespaces(named?.host ?? inventory.here)).root;
  const found = await arriveAt(graph, root, source, {
    ...service,
    name,
    container: named?.container,
  });
  return { ...found, faults: withHostInFixes(root.host.on, found.faults) };
}

async function arriveAt(
  graph: NamespaceGraph,
  root: Netns,
  source: string,
  {
    name,
    container,
    ...service
  }: TargetService & { readonly name: string; readonly container: Container | undefined },
): Promise<Diagnosis> {
  const route = await lookUpRoute(root, source);
  if ("error" in route)
    return mergeDiagnoses({
      faults: [
        problem("route-missing", `${root.name} has no route back to ${source} (${route.error})`),
      ],
    });
  const back = nicNamed(root, route.dev);
  if (route.type !== "unicast" || !back || !route.prefsrc)
    throw new LabError(`${source} is not another machine; to test from this machine, write host`);
  const network = await graph.networkOf(back);
  if (network) {
    const what =
      `${source} is in the subnet of the Docker network ${network.name}, ` +
      `so replies to it never leave ${root.name}`;
    const fix =
      network.name === "bridge"
        ? sh`set bip in /etc/docker/daemon.json to another subnet`
        : sh`create ${network.name} again with another --subnet`;
    return mergeDiagnoses({ faults: [problem("subnet-overlap", what, fix)] });
  }

  const isOwn =
    isIPv4(name) && !isLoopback(name) && root.interfaces.some((each) => hasAddress(each, name));
  if (!isOwn && !container && name !== "host")
    throw new LabError(
      "from another machine, the target must be host, one of the host's " +
        `addresses, or a container; got ${name}`,
    );
  if (container && !container.running)
    return mergeDiagnoses({ faults: await stoppedFaults(graph.inventory, root.host, container) });
  const published = container && !isIPv4(name) ? publishedPorts(container, service.protocol) : [];
  const port =
    published.find(({ inside }) => inside === (service.port ?? inside))?.port ?? service.port;
  const path = await traceArrival(graph, back, {
    ...flowOf(isIPv4(name) ? name : route.prefsrc, { ...service, port }),
    source,
  });
  const found = await diagnoseWithoutProbes(graph, undefined, path);
  const end = found.paths.at(-1)?.at;
  if (container && !end?.containers.includes(container)) {
    const what = `${container.name} does not publish that port; the packet goes to ${end?.name}`;
    if (found.faults.length === 0)
      return mergeDiagnoses(found, { faults: [problem("port-unpublished", what)] });
    // A finding about an unpublished port may only guess which container the client meant. Here the
    // user named the container, so replace the guess with a finding about that container.
    const isGuess = found.faults.some(
      ({ id, caution }) => id === "port-unpublished" && caution !== undefined,
    );
    if (isGuess) {
      const [named = problem("port-unpublished", what)] = await unpublishedListenerFaults(
        root.host,
        [container],
        path.flow,
      );
      return { ...found, faults: [named] };
    }
  }
  const publication = found.faults.length === 0 ? await publicationOn(graph, path) : undefined;
  const lastLink = await probeLastLink(graph, publication, found.paths.at(-1) ?? path);
  return mergeDiagnoses(found, lastLink, {
    untested: ["routers and firewalls before this host, such as a cloud's security group"],
  });
}

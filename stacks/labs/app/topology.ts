import {
  type ComposePlan,
  composeSubnetsOf,
  isPlainBridge,
  networkKeysOf,
  networkOwnerOf,
  type PlannedNetwork,
  type PlannedPort,
  type Service,
} from "../../../components/compose/index.ts";
import { GWBRIDGE, isEngineNetwork } from "../../../components/internal/index.ts";
import type { LabHost } from "../../environment/labDependencies.ts";
import { overlayNetworkParts } from "../../topology/ofComponents.ts";
import {
  containerPart,
  type HostName,
  networkPart,
  node,
  publishPart,
  type TopologyPart,
} from "../../topology/parts.ts";

interface AppPort extends PlannedPort {
  readonly address: string;
}

/** A container of the user's Compose application. */
export interface AppContainer {
  readonly name: string;
  readonly serviceName: string;
  readonly service: Service;
  readonly on: HostName;
  readonly ports: readonly AppPort[];
  /**
   * The name of another container of the application whose network namespace this container shares,
   * or undefined if there is no such container.
   */
  readonly joins: string | undefined;
  /** True if the container may be a one-off task, so that exiting with code 0 is not a failure. */
  readonly isOneOff: boolean;
}

export function appContainers({ project: { model }, services }: ComposePlan): AppContainer[] {
  return services.flatMap((planned) => {
    const { name: serviceName, declared: service, site, life } = planned;
    const { host: on, publishAddress = "" } = site;
    const ports = planned.ports.map((port) => ({
      ...port,
      address: port.address ?? publishAddress,
    }));
    // A check cannot tell whether a task with dependents has finished, or has been stopped.
    const isOneOff = life.kind === "job" || (life.kind === "task" && !life.hasDependents);
    const ownerName = networkOwnerOf(model, serviceName);
    const owner = services.find(({ name }) => name === ownerName);
    const joins = owner === planned ? undefined : owner?.containers[0]?.name;
    return planned.containers.map(({ name }) => ({
      name,
      serviceName,
      service,
      on,
      ports,
      joins,
      isOneOff,
    }));
  });
}

/** Returns the topology parts for the application's networks, containers and published ports. */
export function appParts(
  containers: readonly AppContainer[],
  networks: readonly PlannedNetwork[],
  hostNamed: (name: HostName) => LabHost[],
): TopologyPart[] {
  return [
    ...networks.flatMap((network) => networkParts(network, hostNamed)),
    ...containers.map((container) => servicePart(container, networks)),
    portsPart(containers),
  ];
}

function networkParts(
  { name, driver, declared, hosts }: PlannedNetwork,
  hostNamed: (name: HostName) => LabHost[],
): TopologyPart[] {
  const { subnet, ipv6 } = composeSubnetsOf(declared);
  const isolation = declared.internal ? { internal: "true" } : undefined;
  if (driver === "overlay")
    return overlayNetworkParts(name, subnet, hosts.flatMap(hostNamed), isolation);
  if (driver === "external")
    return [{ shared: hosts.map((on) => node("network", name, on, { driver })) }];
  // Omit `subnet` if the network may have several subnets, because the value is compared with the
  // full list of the live network's subnets.
  const facts = {
    driver: declared.driver ?? driver,
    ...(subnet !== undefined && ipv6 === undefined && isPlainBridge(declared) && { subnet }),
    ...isolation,
  };
  return hosts.map((on) => networkPart(name, facts, on));
}

function servicePart(
  { name, serviceName, service, on, ports, joins, isOneOff }: AppContainer,
  networks: readonly PlannedNetwork[],
): TopologyPart {
  const tcpPorts = ports
    .filter(({ protocol }) => protocol === "tcp")
    .map(({ containerPort }) => containerPort);
  const exposed = (service.expose ?? [])
    .filter((port) => !port.endsWith("/udp"))
    .map((port) => Number.parseInt(port, 10));
  const anyPorts = ports
    .filter(({ hostPort }) => hostPort === 0)
    .map((port) => `${port.containerPort}/${port.protocol}`);
  const endpoints = Object.values(service.networks ?? {});
  return containerPart({
    name,
    on,
    image: service.image ?? `built for ${serviceName}`,
    networks: attachedNetworks(service, networks),
    joins,
    listens: [...tcpPorts, ...exposed][0],
    facts: {
      service: serviceName,
      ...(isOneOff && { oneOff: "true" }),
      ...(anyPorts.length > 0 && { anyPorts: anyPorts.join(" ") }),
    },
    // The Docker provider connects several networks in no fixed order, so interface names are
    // predictable only with a single network.
    hasKnownInterfaces: endpoints.length <= 1 && !endpoints[0]?.interface_name,
  });
}

function attachedNetworks(service: Service, networks: readonly PlannedNetwork[]): string[] {
  const { network_mode: mode } = service;
  if (mode !== undefined) return isEngineNetwork(mode) ? [mode] : [];
  const joined = networkKeysOf(service).flatMap((key) =>
    networks.filter((network) => network.key === key),
  );
  // Docker also attaches a container to docker_gwbridge if all of the container's non-internal
  // networks are overlays.
  const nonInternal = joined.filter(({ declared }) => !declared.internal);
  const needsGateway =
    nonInternal.length > 0 && nonInternal.every(({ driver }) => driver === "overlay");
  const names = joined.map(({ name }) => name);
  if (needsGateway) names.push(GWBRIDGE);
  return names;
}

/**
 * Returns the topology part for all published ports. A host port that is published for both TCP and
 * UDP gets a single topology node.
 */
function portsPart(containers: readonly AppContainer[]): TopologyPart {
  const parts = containers.flatMap(({ name, on, ports }) =>
    ports
      .filter(({ hostPort }) => hostPort > 0)
      .map(({ address, hostPort, containerPort, protocol }) =>
        publishPart(address, hostPort, name, containerPort, on, protocol),
      ),
  );
  const nodes = new Map(parts.flatMap((part) => part.nodes ?? []).map((each) => [each.id, each]));
  return { nodes: [...nodes.values()], links: parts.flatMap((part) => part.links ?? []) };
}

import { posix } from "node:path";
import * as z from "zod";
import {
  COMPOSE_SERVICE,
  InspectedContainer,
  type InspectedEndpoint,
  withoutEmptyHealth,
} from "../../components/internal/index.ts";
import { filterByLabels } from "./labels.ts";
import { readJson } from "./readJson.ts";

export interface Container {
  readonly id: string;
  readonly name: string;
  readonly running: boolean;
  /** True if the container is frozen by `docker pause`. */
  readonly paused: boolean;
  /**
   * PID of the container's main process on the engine's host, or 0 if the container is not running.
   */
  readonly pid: number;
  /** Path of the container's network namespace file. The file exists only on the engine's host. */
  readonly namespaceFile: string;
  /** `healthy`, `starting`, `unhealthy`, or `-` for a container without a health check. */
  readonly health: string;
  /**
   * The container's IPv4 address on each network, by network name. The value is empty if the
   * container has no address on that network.
   */
  readonly addresses: Readonly<Record<string, string>>;
  /** The container's published ports, each as `HOST_ADDRESS:HOST_PORT->CONTAINER_PORT/tcp`. */
  readonly published: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly details: ContainerDetails;
}

/** Additional properties of a container that are needed only to diagnose a problem. */
export interface ContainerDetails {
  readonly exitCode: number;
  /** True if the container has exited and is waiting for its restart policy to start it again. */
  readonly isRestarting: boolean;
  readonly restarts: number;
  /** When the container was last started, in milliseconds since the epoch. */
  readonly started: number;
  /** The ports that the container's image or options expose, such as `80/tcp`. */
  readonly exposed: readonly string[];
  /**
   * The host ports that the container is configured to publish, even if binding those ports failed.
   */
  readonly hostPorts: readonly string[];
  /** The engine's error message if the container failed to start, otherwise empty. */
  readonly error: string;
  readonly health: string;
  readonly hostname: string;
  readonly ipv6: readonly string[];
  readonly macs: readonly string[];
  /**
   * The container's network mode: `host`, `none`, `container:OWNER`, or the network that the
   * container was created on.
   */
  readonly networkMode: string;
  /**
   * The container's legacy links (`--link`), as a map from alias to the linked container's name.
   */
  readonly links: ReadonlyMap<string, string>;
  /**
   * The /etc/hosts entries that the container was created with (`docker run --add-host`), as
   * `name:address`.
   */
  readonly extraHosts: readonly string[];
  /** The DNS servers that the container was created with (`docker run --dns`). */
  readonly dns: readonly string[];
  /**
   * Host paths of the files mounted as the container's /etc/hosts and /etc/resolv.conf. The
   * container may control what these paths point to, so read the files with `etcFile`, never
   * directly.
   */
  readonly hostsFile: string;
  readonly resolverFile: string;
  /** The paths inside the container at which the user has mounted a volume, directory or file. */
  readonly mounts: readonly string[];
  readonly env: readonly string[];
  /** The container's DNS aliases, by network name. */
  readonly aliases: Readonly<Record<string, readonly string[]>>;
}

const Inspected = z.array(InspectedContainer.transform(withoutEmptyHealth));

export const readContainers = (json: string): Container[] =>
  readJson(Inspected, json, "docker container inspect").map((inspected) => {
    const { Id, Name, State, Config, NetworkSettings } = inspected;
    return {
      id: Id,
      name: Name.replace(/^\//, ""),
      running: State.Running && !State.Restarting,
      paused: State.Paused,
      pid: State.Pid,
      namespaceFile: NetworkSettings.SandboxKey,
      health: State.Health?.Status ?? "-",
      addresses: byNetwork(inspected, ({ IPAddress }) => IPAddress),
      published: Object.entries(NetworkSettings.Ports ?? {})
        .flatMap(([port, bound]) => (bound ?? []).map((b) => `${b.HostIp}:${b.HostPort}->${port}`))
        .sort(),
      labels: Config.Labels ?? {},
      details: detailsOf(inspected),
    };
  });

function detailsOf(inspected: InspectedContainer): ContainerDetails {
  const { State, Config, HostConfig } = inspected;
  const endpoints = Object.values(inspected.NetworkSettings.Networks ?? {});
  // Docker reports each legacy link as /TARGET:/NAME/ALIAS.
  const links = (HostConfig.Links ?? []).map((link) => /^\/?(.+?):.*\/(.+)$/.exec(link) ?? []);
  return {
    exitCode: State.ExitCode,
    isRestarting: State.Restarting,
    restarts: inspected.RestartCount,
    started: Date.parse(State.StartedAt),
    exposed: Object.keys(inspected.NetworkSettings.Ports ?? {}),
    hostPorts: Object.entries(HostConfig.PortBindings ?? {}).flatMap(([inside, bound]) =>
      (bound ?? []).map(({ HostPort }) => `${HostPort}/${inside.split("/")[1]}`),
    ),
    error: State.Error ?? "",
    health: State.Health?.Log?.at(-1)?.Output.trim() ?? "",
    hostname: Config.Hostname ?? "",
    ipv6: endpoints.flatMap((each) => each.GlobalIPv6Address || []),
    macs: endpoints.flatMap((each) => each.MacAddress || []),
    networkMode: HostConfig.NetworkMode,
    links: new Map(links.map(([, target = "", alias = ""]) => [alias, target])),
    extraHosts: HostConfig.ExtraHosts ?? [],
    dns: HostConfig.Dns ?? [],
    hostsFile: inspected.HostsPath,
    resolverFile: inspected.ResolvConfPath,
    mounts: inspected.Mounts.map(({ Destination }) => posix.resolve("/", Destination)),
    env: Config.Env ?? [],
    aliases: byNetwork(inspected, ({ Aliases }) => Aliases ?? []),
  };
}

const byNetwork = <T>(
  { NetworkSettings }: InspectedContainer,
  read: (endpoint: InspectedEndpoint) => T,
): Record<string, T> =>
  Object.fromEntries(
    Object.entries(NetworkSettings.Networks ?? {}).map(([network, endpoint]) => [
      network,
      read(endpoint),
    ]),
  );

/** Returns the ports that a container publishes on IPv4 addresses of its host, for one protocol. */
export const publishedPorts = (
  { published }: Container,
  protocol = "tcp",
): { address: string; port: number; inside: number }[] =>
  published.flatMap((text) => {
    const [, address = "", port, inside, portProtocol] =
      /^([\d.]+):(\d+)->(\d+)\/(\w+)$/.exec(text) ?? [];
    if (portProtocol !== protocol) return [];
    return { address, port: Number(port), inside: Number(inside) };
  });

/**
 * Returns the name that clients should use to reach a container. A Compose service name is
 * preferred, because that name stays valid when the container is replaced.
 */
export function serviceName(container: Container): string {
  const aliases = Object.values(container.details.aliases).flat();
  return (
    aliases.find((each) => each === container.labels[COMPOSE_SERVICE]) ?? nameInTopology(container)
  );
}

/**
 * True if the container shares another container's network namespace (`--network container:OWNER`).
 */
export const sharesContainerNetwork = ({ details }: Container): boolean =>
  details.networkMode.startsWith("container:");

/**
 * Returns the container that owns this container's network namespace: the container itself, or
 * OWNER for `--network container:OWNER`. Returns undefined if OWNER has been removed.
 */
export function networkOwner(
  container: Container,
  all: readonly Container[],
): Container | undefined {
  if (!sharesContainerNetwork(container)) return container;
  const named = container.details.networkMode.slice("container:".length);
  return all.find(({ name }) => name === named) ?? all.find(({ id }) => id.startsWith(named));
}

/** The label in which the engine stores the service name on the container of a swarm task. */
export const SERVICE_LABEL = "com.docker.swarm.service.name";

/**
 * Indexes containers by name. A swarm task's container has a random name, so it is indexed by its
 * service name instead. If a service has several tasks on the engine, the service name goes to a
 * running task, and the other tasks keep their container names.
 */
export function containersByName(containers: readonly Container[]): ReadonlyMap<string, Container> {
  const found = new Map<string, Container>();
  for (const container of containers.toSorted((a, b) => Number(b.running) - Number(a.running))) {
    const service = container.labels[SERVICE_LABEL];
    found.set(service === undefined || found.has(service) ? container.name : service, container);
  }
  return found;
}

/**
 * Returns a container's name in the topology: the service name for a swarm task, otherwise the
 * container name.
 */
export const nameInTopology = ({ name, labels }: Container): string =>
  labels[SERVICE_LABEL] ?? name;

/**
 * Returns the containers that have all the given labels. Each container takes the name under which
 * the map `all` lists it, which for a swarm task can be the service name. Leaves out swarm tasks
 * that have ended and been replaced.
 */
export const containersWithLabels = (
  all: ReadonlyMap<string, Container>,
  labels: Container["labels"],
): Container[] => {
  const current = [...all].filter(([name, each]) => each.running || nameInTopology(each) === name);
  return filterByLabels(new Map(current.map(([name, each]) => [name, { ...each, name }])), labels);
};

/**
 * Returns a container's status in one word: `stopped`, `running`, or the health status if the
 * running container has a health check.
 */
export const statusOf = ({ running, health }: Pick<Container, "running" | "health">): string =>
  running ? health.replace("-", "running") : "stopped";

/** True if the container was started and has exited with code 0. */
export const hasCompleted = ({ running, details }: Container): boolean =>
  !running && !details.isRestarting && details.started > 0 && details.exitCode === 0;

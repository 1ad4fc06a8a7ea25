import { posix } from "node:path";
import * as z from "zod";
import { COMPOSE_SERVICE } from "../../components/lib/util/dockerNames.ts";
import { labelled } from "./labels.ts";
import { readJson } from "./readJson.ts";

export interface Container {
  readonly id: string;
  readonly name: string;
  readonly running: boolean;
  /** Whether it is frozen (docker pause). */
  readonly paused: boolean;
  /** Of its first process, on the engine's host; 0 when it does not run. */
  readonly pid: number;
  /** Path of its network namespace; exists only on the engine's host. */
  readonly namespaceFile: string;
  /** `healthy`, `starting`, `unhealthy`, or `-` for a container without a health check. */
  readonly health: string;
  /** Addresses, by network; empty where it has none. */
  readonly addresses: Readonly<Record<string, string>>;
  /** What the host publishes for it, as `ADDRESS:PORT->PORT/tcp`. */
  readonly published: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly details: ContainerDetails;
}

/** What only an explanation needs to know of a container. */
export interface ContainerDetails {
  readonly exitCode: number;
  /**
   * Whether it waits to be started again by its restart policy, and how often that has happened.
   */
  readonly isRestarting: boolean;
  readonly restarts: number;
  /** Milliseconds since the epoch. */
  readonly started: number;
  /** The ports that its image or its options declare, such as `80/tcp`. */
  readonly exposed: readonly string[];
  /** The ports of the host that it asks for, whether or not it has got them. */
  readonly hostPorts: readonly string[];
  /** Why it could not be started; empty when it could. */
  readonly error: string;
  readonly health: string;
  readonly hostname: string;
  readonly ipv6: readonly string[];
  readonly macs: readonly string[];
  /** `host`, `none`, or the network that it was made on. */
  readonly networkMode: string;
  /** Legacy links: container names by alias. */
  readonly links: ReadonlyMap<string, string>;
  /** Entries that it was made with (docker-run(1), --add-host), as `name:address`. */
  readonly extraHosts: readonly string[];
  /** The name servers that it was made with (--dns). */
  readonly dns: readonly string[];
  /**
   * Where its /etc/hosts and /etc/resolv.conf came from. The container may control these paths: use
   * `etcFile`.
   */
  readonly hostsFile: string;
  readonly resolverFile: string;
  /** The paths in it at which the user has mounted something. */
  readonly mounts: readonly string[];
  readonly env: readonly string[];
  /** Its extra DNS names, by network. */
  readonly aliases: Readonly<Record<string, readonly string[]>>;
}

const Networks = z.record(
  z.string(),
  z.object({
    IPAddress: z.string(),
    GlobalIPv6Address: z.string().optional(),
    MacAddress: z.string().optional(),
    Aliases: z.array(z.string()).nullish(),
  }),
);
const Inspected = z.object({
  Id: z.string(),
  Name: z.string(),
  RestartCount: z.int().default(0),
  HostsPath: z.string().default(""),
  ResolvConfPath: z.string().default(""),
  Mounts: z.array(z.object({ Destination: z.string() })).nullish(),
  State: z.object({
    Running: z.boolean(),
    Paused: z.boolean(),
    Restarting: z.boolean().default(false),
    StartedAt: z.string().default(""),
    Pid: z.int(),
    ExitCode: z.int(),
    Error: z.string().optional(),
    Health: z
      .object({ Status: z.string(), Log: z.array(z.object({ Output: z.string() })).nullish() })
      .optional(),
  }),
  Config: z.object({
    Hostname: z.string(),
    Env: z.array(z.string()).nullish(),
    Labels: z.record(z.string(), z.string()).nullable(),
  }),
  HostConfig: z.object({
    NetworkMode: z.string(),
    PortBindings: z
      .record(z.string(), z.array(z.object({ HostPort: z.string() })).nullable())
      .nullish(),
    Links: z.array(z.string()).nullish(),
    Dns: z.array(z.string()).nullish(),
    ExtraHosts: z.array(z.string()).nullish(),
  }),
  NetworkSettings: z.object({
    SandboxKey: z.string(),
    Networks,
    Ports: z
      .record(
        z.string(),
        z.array(z.object({ HostIp: z.string(), HostPort: z.string() })).nullable(),
      )
      .nullish(),
  }),
});
type Inspected = z.infer<typeof Inspected>;

export const readContainers = (json: string): Container[] =>
  readJson(z.array(Inspected), json, "docker container inspect").map((inspected) => {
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

function detailsOf(inspected: Inspected): ContainerDetails {
  const { State, Config, HostConfig } = inspected;
  // A link is written as /TARGET:/NAME/ALIAS.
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
    hostname: Config.Hostname,
    ipv6: Object.values(inspected.NetworkSettings.Networks).flatMap(
      (each) => each.GlobalIPv6Address || [],
    ),
    macs: Object.values(inspected.NetworkSettings.Networks).flatMap(
      (each) => each.MacAddress || [],
    ),
    networkMode: HostConfig.NetworkMode,
    links: new Map(links.map(([, target = "", alias = ""]) => [alias, target])),
    extraHosts: HostConfig.ExtraHosts ?? [],
    dns: HostConfig.Dns ?? [],
    hostsFile: inspected.HostsPath,
    resolverFile: inspected.ResolvConfPath,
    mounts: (inspected.Mounts ?? []).map(({ Destination }) => posix.resolve("/", Destination)),
    env: Config.Env ?? [],
    aliases: byNetwork(inspected, ({ Aliases }) => Aliases ?? []),
  };
}

const byNetwork = <T>(
  { NetworkSettings }: Inspected,
  read: (endpoint: z.infer<typeof Networks>[string]) => T,
): Record<string, T> =>
  Object.fromEntries(
    Object.entries(NetworkSettings.Networks).map(([network, endpoint]) => [
      network,
      read(endpoint),
    ]),
  );

/** A container's ports on IPv4 addresses of its host. */
export const publishedPorts = (
  { published }: Container,
  protocol = "tcp",
): { address: string; port: number; inside: number }[] =>
  published.flatMap((text) => {
    const [, address = "", port, inside, own] = /^([\d.]+):(\d+)->(\d+)\/(\w+)$/.exec(text) ?? [];
    return own === protocol ? { address, port: Number(port), inside: Number(inside) } : [];
  });

/** The name that clients should use: that of its Compose service, which outlives the container. */
export function serviceName(container: Container): string {
  const aliases = Object.values(container.details.aliases).flat();
  return (
    aliases.find((each) => each === container.labels[COMPOSE_SERVICE]) ?? nameInTopology(container)
  );
}

/** Whether it was started with `--network container:OWNER`. */
export const hasJoined = ({ details }: Container): boolean =>
  details.networkMode.startsWith("container:");

/**
 * The container whose network it has: itself, or the one that it has joined; undefined if that was
 * removed.
 */
export function networkOwner(
  container: Container,
  all: readonly Container[],
): Container | undefined {
  if (!hasJoined(container)) return container;
  const named = container.details.networkMode.slice("container:".length);
  return all.find(({ name }) => name === named) ?? all.find(({ id }) => id.startsWith(named));
}

/** Label that the engine gives to the container of a task: the name of its service. */
export const SERVICE_LABEL = "com.docker.swarm.service.name";

/**
 * Containers by name. A swarm task has a random name, so it gets the name of its service; if an
 * engine has several tasks of a service, a running one gets it.
 */
export function containersByName(containers: readonly Container[]): ReadonlyMap<string, Container> {
  const found = new Map<string, Container>();
  for (const container of containers.toSorted((a, b) => Number(b.running) - Number(a.running))) {
    const service = container.labels[SERVICE_LABEL];
    found.set(service === undefined || found.has(service) ? container.name : service, container);
  }
  return found;
}

/** The name of a container in the topology. */
export const nameInTopology = ({ name, labels }: Container): string =>
  labels[SERVICE_LABEL] ?? name;

/**
 * The containers with these labels, under the names that they go by; without tasks that have ended
 * and were replaced.
 */
export const ownContainers = (
  all: ReadonlyMap<string, Container>,
  labels: Container["labels"],
): Container[] => {
  const current = [...all].filter(([name, each]) => each.running || nameInTopology(each) === name);
  return labelled(new Map(current.map(([name, each]) => [name, { ...each, name }])), labels);
};

/** Whether a container runs, and how healthy it is where it has a health check, in a word. */
export const statusOf = ({ running, health }: Pick<Container, "running" | "health">): string =>
  running ? health.replace("-", "running") : "stopped";

/** Whether a container has run, and has exited with code 0. */
export const hasCompleted = ({ running, details }: Container): boolean =>
  !running && !details.isRestarting && details.started > 0 && details.exitCode === 0;

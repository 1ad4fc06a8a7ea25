import type { ComposeModel, Dependency, Numeric, Port, Service, ServiceMount } from "./types.ts";

// Derives facts about Compose services, such as replica counts, container names and restart
// policies, by the same rules as Docker Compose.

export const replicasOf = ({ scale, deploy }: Service): number => scale ?? deploy?.replicas ?? 1;

/** Returns the services that have at least one replica, as pairs of name and service. */
export const runningServices = ({ services }: ComposeModel): [string, Service][] =>
  Object.entries(services).filter(([, service]) => replicasOf(service) > 0);

/** Returns the names that a service's containers have on the engine. */
export const containerNames = (model: ComposeModel, name: string, service: Service): string[] =>
  Array.from(
    { length: replicasOf(service) },
    (_, index) => service.container_name ?? `${model.name}-${name}-${index + 1}`,
  );

/**
 * Returns true if another service lists the service `name` in `depends_on` with the given
 * condition.
 */
export const isAwaitedAs = (
  model: ComposeModel,
  name: string,
  condition: Dependency["condition"],
): boolean =>
  runningServices(model).some(([, { depends_on }]) => depends_on?.[name]?.condition === condition);

/**
 * Returns true if a service is a one-off job, which means that another service waits for it with
 * `service_completed_successfully`.
 */
export const isJob = (model: ComposeModel, name: string): boolean =>
  isAwaitedAs(model, name, "service_completed_successfully");

/**
 * Returns a service's published ports. A service with `network_mode: host` has none, because the
 * engine discards published ports on the host network.
 */
export const publishedPortsOf = ({ ports = [], network_mode }: Service): readonly Port[] =>
  network_mode === "host" ? [] : ports;

/** The Compose keys with which a service can join a Linux namespace of another service. */
export const NAMESPACE_KEYS = ["network_mode", "pid", "ipc"] as const;

/** Returns the service name in a value such as `service:vpn`, or undefined for any other value. */
export const joinedService = (mode: string | undefined): string | undefined =>
  /^service:(.+)$/.exec(mode ?? "")?.[1];

/**
 * Returns the service that owns the network namespace of the service `name`, by following
 * `network_mode: service:…`. The owner is usually the service itself. The recursion ends because
 * Compose refuses cycles.
 */
export function networkOwnerOf(model: ComposeModel, name: string): string {
  const joined = joinedService(model.services[name]?.network_mode);
  return joined === undefined ? name : networkOwnerOf(model, joined);
}

/** Returns the keys of a service's networks in Compose's order: by priority, then by name. */
export function networkKeysOf({ networks = {} }: Service): string[] {
  const priorityOf = (key: string) => networks[key]?.priority ?? 0;
  return Object.keys(networks)
    .sort()
    .sort((a, b) => priorityOf(b) - priorityOf(a));
}

/** True if other services depend on a service, and all of them with `required: false`. */
export function isOptional(model: ComposeModel, name: string): boolean {
  const uses = runningServices(model).flatMap(([, { depends_on }]) => depends_on?.[name] ?? []);
  return uses.length > 0 && uses.every(({ required }) => required === false);
}

/** Returns the services that have `restart: true` in `depends_on`. */
export const restartingDependenciesOf = ({ depends_on = {} }: Service): string[] =>
  Object.keys(depends_on).filter((name) => depends_on[name]?.restart);

export const volumeLendersOf = ({
  volumes_from = [],
}: Service): { lender: string; readOnly: boolean }[] =>
  volumes_from.map((entry) => ({
    lender: entry.replace(/:r[ow]$/, ""),
    readOnly: entry.endsWith(":ro"),
  }));

/** Returns a mount's propagation, or undefined for the engine's default. */
export const propagationOf = ({ bind }: ServiceMount): string | undefined =>
  bind?.propagation === "rprivate" ? undefined : bind?.propagation;

export const isHealthcheckOff = ({ healthcheck }: Service): boolean =>
  healthcheck?.disable === true || healthcheck?.test?.[0] === "NONE";

const POLICIES: Readonly<Record<string, string>> = { none: "no", any: "always" };

/**
 * Returns a service's restart policy under the name that the engine uses. `retries` is undefined if
 * the number of restarts is unlimited.
 */
export function restartPolicyOf({ restart = "no", deploy }: Service): {
  policy: string;
  retries: number | undefined;
} {
  const [shortPolicy = "", shortRetries] = restart.split(":");
  const long = deploy?.restart_policy;
  const policy = long ? long.condition || "no" : shortPolicy;
  const retries = long ? long.max_attempts : Number(shortRetries);
  return { policy: POLICIES[policy] ?? policy, retries: retries || undefined };
}

/**
 * Returns the name and the address of each `extra_hosts` entry. Compose separates name and address
 * with `=`, and older Compose versions use a colon.
 */
export const extraHostsOf = ({
  extra_hosts = [],
}: Pick<Service, "extra_hosts">): [name: string, address: string][] =>
  extra_hosts.map((entry) => {
    const [, name = "", address = ""] = /^([^=:]*)[=:](.*)$/.exec(entry) ?? [];
    return [name, address];
  });

export const MIB = 2 ** 20;

/** The provider takes whole MiB. -1 means unlimited. */
function inMib(bytes: Numeric = 0): number | undefined {
  if (Number(bytes) < 0) return -1;
  return Math.ceil(Number(bytes) / MIB) || undefined;
}

/** Returns a service's sizes in MiB, rounded up. */
export const sizesOf = ({ deploy, ...service }: Service) => ({
  memory: inMib(deploy?.resources?.limits?.memory ?? service.mem_limit),
  memoryReservation: inMib(deploy?.resources?.reservations?.memory ?? service.mem_reservation),
  memorySwap: inMib(service.memswap_limit),
  shmSize: inMib(service.shm_size),
});

/** A negative quota means no limit, as does no quota. The provider takes no negative number. */
export const cpuQuotaOf = ({ cpu_quota = 0 }: Service): number | undefined =>
  cpu_quota > 0 ? cpu_quota : undefined;

export const cpusOf = ({ deploy, cpus }: Service): number | undefined =>
  Number(deploy?.resources?.limits?.cpus ?? cpus) || undefined;

/** Well-known ports of SSH, mail, DNS, MQTT, databases and message queues. */
const NOT_HTTP = [22, 25, 53, 1433, 1883, 3306, 5432, 5672, 6379, 9092, 11_211, 27_017];

export const mayBeHttp = (port: { protocol: string; containerPort: number }): boolean =>
  port.protocol === "tcp" && !NOT_HTTP.includes(port.containerPort);

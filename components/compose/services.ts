import type { ComposeModel, Dependency, Port, Service } from "./model.ts";

// What follows from the services of a model, by Compose's rules.

export const replicasOf = ({ scale, deploy }: Service): number => scale ?? deploy?.replicas ?? 1;

/** The services that have containers, with their names. */
export const runningServices = ({ services }: ComposeModel): [string, Service][] =>
  Object.entries(services).filter(([, service]) => replicasOf(service) > 0);

/** The names of a service's containers on their engine. */
export const containerNames = (model: ComposeModel, name: string, service: Service): string[] =>
  Array.from(
    { length: replicasOf(service) },
    (_, index) => service.container_name ?? `${model.name}-${name}-${index + 1}`,
  );

/** Whether another service waits for this service with this condition. */
export const isAwaitedAs = (
  model: ComposeModel,
  name: string,
  condition: Dependency["condition"],
): boolean =>
  runningServices(model).some(([, { depends_on }]) => depends_on?.[name]?.condition === condition);

/** A service is a job if another service waits for its end. */
export const isJob = (model: ComposeModel, name: string): boolean =>
  isAwaitedAs(model, name, "service_completed_successfully");

/** The engine discards the ports of a container on the host's network. */
export const publishedPortsOf = ({ ports = [], network_mode }: Service): readonly Port[] =>
  network_mode === "host" ? [] : ports;

/** The keys with which a service can join a namespace of another service. */
export const NAMESPACE_KEYS = ["network_mode", "pid", "ipc"] as const;

/** The service in a value such as `service:vpn`; undefined for any other value. */
export const joinedService = (mode: string | undefined): string | undefined =>
  /^service:(.+)$/.exec(mode ?? "")?.[1];

/**
 * The service whose network namespace a service has: usually that service itself. Compose refuses a
 * circle.
 */
export function networkOwnerOf(model: ComposeModel, name: string): string {
  const joined = joinedService(model.services[name]?.network_mode);
  return joined === undefined ? name : networkOwnerOf(model, joined);
}

/** The keys of a service's networks, in the order in which Compose connects them. */
export const networkKeysOf = ({ networks }: Service): string[] =>
  Object.keys(networks ?? {}).sort();

export const isHealthcheckOff = ({ healthcheck }: Service): boolean =>
  healthcheck?.disable === true || healthcheck?.test?.[0] === "NONE";

const POLICIES: Readonly<Record<string, string>> = { none: "no", any: "always" };

/** A service's restart policy, in the engine's words. `retries` is undefined without a limit. */
export function restartOf({ restart = "no", deploy }: Service): {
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
 * The address and the name of each entry of `extra_hosts`. Older versions of Compose print a colon
 * between the two.
 */
export const extraHostsOf = ({ extra_hosts = [] }: Service): [name: string, address: string][] =>
  extra_hosts.map((entry) => {
    const [, name = "", address = ""] = /^([^=:]*)[=:](.*)$/.exec(entry) ?? [];
    return [name, address];
  });

/** The sizes of a service in bytes, by the path of their keys. */
export const sizesOf = ({ mem_limit, mem_reservation, shm_size, deploy }: Service) => ({
  mem_limit: Number(deploy?.resources?.limits?.memory ?? mem_limit ?? 0),
  mem_reservation: Number(deploy?.resources?.reservations?.memory ?? mem_reservation ?? 0),
  shm_size: Number(shm_size ?? 0),
});

export const MIB = 2 ** 20;

/** The names on the engine of the named volumes that a service mounts, by their keys. */
export const namedVolumesOf = (
  model: ComposeModel,
  { volumes = [] }: Service,
): Map<string, string> =>
  new Map(
    volumes.flatMap(({ type, source }) =>
      type === "volume" && source !== undefined
        ? [[source, model.volumes?.[source]?.name ?? source]]
        : [],
    ),
  );

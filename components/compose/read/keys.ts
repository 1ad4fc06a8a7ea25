import type { ComposeModel } from "../model/types.ts";

// Lists the supported keys of a Compose file. Every other key is refused, so a key that a later
// Compose version adds is never silently ignored.

/** Marks a Compose key as supported with any value, so the keys nested below it are not checked. */
const ANY = true;
/** A wildcard for keys that the user chooses, such as service names. */
const EACH = "*";

/**
 * The supported keys of a map in a Compose file. For a list of maps, the keys apply to each item.
 */
export interface SupportedKeys {
  readonly [key: string]: SupportedKeys | typeof ANY;
}

/** Takes keys that are separated by white space. */
const plain = (keys: string): SupportedKeys =>
  Object.fromEntries(keys.split(/\s+/).map((key) => [key, ANY]));

/** Marks keys that have no effect, because `docker compose up --detach` ignores these keys too. */
const ignored = plain;

const FILE_USE = plain("source target uid gid mode");
const DEVICE_REQUEST = plain("capabilities count device_ids driver options");

const SERVICE: SupportedKeys = {
  ...plain(`cap_add cap_drop cgroup cgroup_parent command container_name cpu_period cpu_quota
    cpu_shares cpus cpuset device_cgroup_rules dns dns_opt dns_search domainname entrypoint
    environment expose external_links extra_hosts group_add hostname image init ipc label_file
    labels links mem_limit mem_reservation memswap_limit network_mode pid platform
    privileged profiles pull_policy read_only restart runtime scale security_opt shm_size
    stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits user
    userns_mode volumes_from working_dir`),
  ...ignored("attach credential_spec develop"),
  blkio_config: plain("device_read_bps device_read_iops device_write_bps device_write_iops"),
  build: {
    ...plain(`args cache_from context dockerfile dockerfile_inline extra_hosts labels network
      no_cache platforms pull shm_size tags target`),
    secrets: { ...plain("source target"), ...ignored("uid gid mode") },
  },
  configs: FILE_USE,
  depends_on: { [EACH]: plain("condition restart required") },
  deploy: {
    ...plain("replicas"),
    ...ignored("endpoint_mode labels mode placement rollback_config"),
    update_config: {
      ...plain("parallelism delay monitor order"),
      ...ignored("failure_action max_failure_ratio"),
    },
    resources: {
      limits: plain("cpus memory"),
      reservations: { memory: ANY, devices: DEVICE_REQUEST, ...ignored("cpus generic_resources") },
    },
    restart_policy: { ...plain("condition max_attempts"), ...ignored("delay window") },
  },
  devices: plain("source target permissions"),
  gpus: DEVICE_REQUEST,
  healthcheck: plain("test interval timeout retries start_period start_interval disable"),
  logging: plain("driver options"),
  networks: {
    [EACH]: plain(`aliases driver_opts gw_priority interface_name ipv4_address ipv6_address
      link_local_ips priority`),
  },
  ports: { ...plain("target published host_ip protocol"), ...ignored("mode name app_protocol") },
  secrets: FILE_USE,
  volumes: {
    ...plain("type source target read_only consistency"),
    bind: plain("create_host_path propagation selinux"),
    tmpfs: plain("size mode"),
    volume: plain("labels nocopy subpath"),
  },
};

export const SUPPORTED_COMPOSE_KEYS: SupportedKeys = {
  name: ANY,
  services: { [EACH]: SERVICE },
  networks: {
    [EACH]: {
      ...plain(
        "name attachable driver driver_opts enable_ipv4 enable_ipv6 external internal labels",
      ),
      ipam: { ...plain("driver options"), config: plain("subnet gateway ip_range aux_addresses") },
    },
  },
  volumes: { [EACH]: plain("name driver driver_opts external labels") },
  secrets: { [EACH]: { ...plain("name file environment"), ...ignored("driver_opts labels") } },
  configs: { [EACH]: { ...plain("name file environment content"), ...ignored("labels") } },
};

/**
 * Advice for unsupported Compose keys, as pairs of a pattern for the key's path and a message. The
 * first matching pattern wins.
 */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/\.build\.\w+$/, "Remove the key, or build the image yourself and set the key image"],
  [/^(secrets|configs)\..*\.external$/, "Provide the content with the key file or environment"],
  // The provider connects a container after its creation, and the engine ignores a MAC address then.
  [/\.mac_address$/, "Remove the key, and use ipv4_address if the service needs a fixed address"],
  [/\.use_api_socket$/, "Mount /var/run/docker.sock"],
  [
    /\.(post_start|pre_start|pre_stop)$/,
    "Run the command in the service's entrypoint, or as a separate service",
  ],
  [/\.env_file$/, "Upgrade Compose, whose newer versions merge the file into environment"],
];
const USUAL_ADVICE = "Remove the key, or run this part with Compose";

export const unsupportedKeys = (model: ComposeModel): string[] =>
  unknownPaths(model, SUPPORTED_COMPOSE_KEYS, []).map((path) => {
    const advice = ADVICE.find(([pattern]) => pattern.test(path))?.[1] ?? USUAL_ADVICE;
    return `${path}: not supported. ${advice}`;
  });

function unknownPaths(value: unknown, keys: SupportedKeys, path: readonly string[]): string[] {
  if (Array.isArray(value))
    return [...new Set(value.flatMap((item) => unknownPaths(item, keys, path)))];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const known = Object.hasOwn(keys, key) ? keys[key] : keys[EACH];
    if (known === ANY) return [];
    if (known) return unknownPaths(inner, known, [...path, key]);
    return key.startsWith("x-") || isBlank(inner) ? [] : [[...path, key].join(".")];
  });
}

/**
 * Returns true for null, false, and an empty map or list. `compose config` prints such values for
 * some keys that are not in the file.
 */
const isBlank = (value: unknown): boolean =>
  value === null ||
  value === false ||
  (typeof value === "object" && Object.keys(value).length === 0);

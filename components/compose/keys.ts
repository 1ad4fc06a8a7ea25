import type { ComposeModel } from "./model.ts";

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

const plain = (...keys: readonly string[]): SupportedKeys =>
  Object.fromEntries(keys.map((key) => [key, ANY]));

const SERVICE: SupportedKeys = {
  ...plain(
    "cap_add",
    "cap_drop",
    "command",
    "container_name",
    "cpu_shares",
    "cpus",
    "cpuset",
    "dns",
    "dns_opt",
  ),
  ...plain(
    "dns_search",
    "domainname",
    "entrypoint",
    "environment",
    "expose",
    "extra_hosts",
    "group_add",
    "hostname",
  ),
  ...plain(
    "image",
    "init",
    "ipc",
    "labels",
    "links",
    "mem_limit",
    "mem_reservation",
    "network_mode",
    "pid",
  ),
  ...plain(
    "platform",
    "privileged",
    "profiles",
    "pull_policy",
    "read_only",
    "restart",
    "runtime",
    "scale",
  ),
  ...plain(
    "security_opt",
    "shm_size",
    "stdin_open",
    "stop_grace_period",
    "stop_signal",
    "sysctls",
    "tmpfs",
    "tty",
  ),
  ...plain("ulimits", "user", "working_dir"),
  // `attach` and `develop` are accepted and ignored, because `docker compose up --detach` ignores
  // these keys too.
  ...plain("attach", "develop"),
  build: plain("context", "dockerfile", "target", "args"),
  configs: plain("source", "target"),
  depends_on: { [EACH]: plain("condition", "restart", "required") },
  deploy: {
    ...plain("mode", "replicas"),
    resources: { limits: plain("cpus", "memory"), reservations: plain("memory") },
    restart_policy: plain("condition", "max_attempts"),
  },
  devices: plain("source", "target", "permissions"),
  healthcheck: plain("test", "interval", "timeout", "retries", "start_period", "disable"),
  logging: plain("driver", "options"),
  networks: { [EACH]: plain("aliases", "ipv4_address") },
  ports: plain("target", "published", "host_ip", "protocol", "mode", "name", "app_protocol"),
  secrets: plain("source", "target"),
  volumes: {
    ...plain("type", "source", "target", "read_only", "consistency"),
    bind: plain("create_host_path"),
    tmpfs: plain("size", "mode"),
    volume: {},
  },
};

export const SUPPORTED_COMPOSE_KEYS: SupportedKeys = {
  name: ANY,
  services: { [EACH]: SERVICE },
  networks: {
    [EACH]: {
      ...plain(
        "name",
        "attachable",
        "driver",
        "driver_opts",
        "enable_ipv6",
        "external",
        "internal",
        "labels",
      ),
      ipam: { driver: ANY, config: plain("subnet", "gateway", "ip_range") },
    },
  },
  volumes: { [EACH]: plain("name", "driver", "driver_opts", "external", "labels") },
  secrets: { [EACH]: plain("name", "file", "environment") },
  configs: { [EACH]: plain("name", "file", "environment", "content") },
};

/**
 * Advice for unsupported Compose keys, as pairs of a pattern for the key's path and a message. The
 * first matching pattern wins.
 */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/\.volumes_from$/, "Mount the same named volume in both services"],
  [/\.external_links$/, "Join the other container's network, as an external network"],
  [/\.build\.dockerfile_inline$/, "Put the text into a Dockerfile"],
  [/\.build\.\w+$/, "Remove the key, or build the image yourself and set the key image"],
  [
    /\.healthcheck\.start_interval$/,
    "Remove the key; interval then also applies during start_period",
  ],
  [
    /\.bind\.selinux$/,
    "Remove z or Z, and label the path on the host: chcon -Rt container_file_t PATH",
  ],
  [
    /\.(secrets|configs)\.(uid|gid|mode)$/,
    "Remove the key; every user of the container can read the file",
  ],
  [/^(secrets|configs)\..*\.external$/, "Provide the content with the key file or environment"],
  [
    /\.(gpus|reservations\.devices)$/,
    "List the device files under the key devices, or use the key runtime",
  ],
  [
    /\.deploy\.placement$/,
    "Remove the key; the lab app places services with its setting placement",
  ],
  [
    /\.deploy\.(update_config|rollback_config|endpoint_mode|labels)$/,
    "Remove the key, which only a swarm reads",
  ],
  [
    /\.(post_start|pre_start|pre_stop)$/,
    "Run the command in the service's entrypoint, or as a separate service",
  ],
  [/\.env_file$/, "Upgrade Compose, whose newer versions merge the file into environment"],
];
const USUAL_ADVICE = "Remove the key, or run this part with Compose";

/** Returns a message, with advice, for each unsupported key in a Compose project. */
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
 * Returns true for null and for an empty map or list. `compose config` prints such empty values for
 * some keys that are not in the file.
 */
const isBlank = (value: unknown): boolean =>
  value === null || (typeof value === "object" && Object.keys(value).length === 0);

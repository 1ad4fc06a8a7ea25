export const networkNameProblem = (name: string): string | undefined =>
  /^[A-Za-z0-9][\w.-]*$/.test(name)
    ? undefined
    : `expected a network name of letters, digits and _.- that starts with a letter or digit, got ${JSON.stringify(name)}`;

export const socketProblem = (socket: string): string | undefined =>
  /^(tcp:\/\/[\w.-]+:\d{1,5}|unix:\/\/\/[\w./-]+)$/.test(socket)
    ? undefined
    : `expected a socket such as tcp://127.0.0.1:2375 or unix:///run/docker.sock, got ${JSON.stringify(socket)}`;

/** Default address of the Docker engine, unless DOCKER_HOST or a docker context sets another. */
export const DEFAULT_ENGINE = "unix:///var/run/docker.sock";

/** Returns true for the networks that are built into every Docker engine: bridge, none and host. */
export const isEngineNetwork = (name: string): boolean => ["bridge", "none", "host"].includes(name);

/**
 * The bridge that carries the outbound traffic of containers on a multi-host network. Containers
 * cannot reach each other over this bridge (enable_icc is false), and docker does not show their
 * addresses on it.
 */
export const GWBRIDGE = "docker_gwbridge";

/**
 * The network drivers that attach containers to a parent interface of the host instead of a bridge.
 */
export const PARENT_DRIVERS = ["macvlan", "ipvlan"] as const;

/** Returns a driver's name with its indefinite article: `a macvlan`, `an ipvlan`. */
export const driverWithArticle = (name: string | undefined): string =>
  `${name === "ipvlan" ? "an" : "a"} ${name}`;

/** The Docker engine settings that can break a lab, named as in daemon.json. */
export type EngineSetting = "bridge" | "icc" | "bip" | "iptables" | "ip-masq" | "userns-remap";

/** The labels in which Compose and `ComposeProject` record a container's project and service. */
export const COMPOSE_PROJECT = "com.docker.compose.project";
export const COMPOSE_SERVICE = "com.docker.compose.service";

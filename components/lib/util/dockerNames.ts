/** An error message if the engine does not accept a network name; undefined otherwise. */
export const networkNameProblem = (name: string): string | undefined =>
  /^[A-Za-z0-9][\w.-]*$/.test(name)
    ? undefined
    : `expected a network name of letters, digits and _.- that starts with a letter or digit, got ${JSON.stringify(name)}`;

/**
 * An error message if an engine cannot listen on a socket (`--host` of dockerd); undefined
 * otherwise.
 */
export const socketProblem = (socket: string): string | undefined =>
  /^(tcp:\/\/[\w.-]+:\d{1,5}|unix:\/\/\/[\w./-]+)$/.test(socket)
    ? undefined
    : `expected a socket such as tcp://127.0.0.1:2375 or unix:///run/docker.sock, got ${JSON.stringify(socket)}`;

/** Default address of the Docker engine, unless DOCKER_HOST or a docker context sets another. */
export const DEFAULT_ENGINE = "unix:///var/run/docker.sock";

/** Whether a network is built into every engine, not user-defined. */
export const isEngineNetwork = (name: string): boolean => ["bridge", "none", "host"].includes(name);

/**
 * The engine's bridge for outbound traffic of containers on a multi-host network. It lets no packet
 * in: they do not reach each other there (enable_icc is false), and docker shows none of their
 * addresses on it.
 */
export const GWBRIDGE = "docker_gwbridge";

/** Drivers whose networks have an interface of the host as parent, in place of a bridge. */
export const PARENT_DRIVERS = ["macvlan", "ipvlan"] as const;

/** `a macvlan`, `an ipvlan`. */
export const aDriver = (name: string | undefined): string =>
  `${name === "ipvlan" ? "an" : "a"} ${name}`;

/** Settings of an engine that may keep labs from working, by their names in daemon.json. */
export type EngineSetting = "bridge" | "icc" | "bip" | "iptables" | "ip-masq" | "userns-remap";

/** The labels with which Compose, and `ComposeProject`, name a container's project and service. */
export const COMPOSE_PROJECT = "com.docker.compose.project";
export const COMPOSE_SERVICE = "com.docker.compose.service";

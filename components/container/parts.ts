import type * as pulumi from "@pulumi/pulumi";
import { repeated } from "../lib/util/lists.ts";

/** A published port, or a range of ports, like `docker run -p ADDRESS:PORT:CONTAINERPORT`. */
export interface Publish {
  /**
   * IPv4 address of the host to listen on; `0.0.0.0` means all, and bypasses firewalls such as ufw.
   * @default "127.0.0.1"
   */
  readonly address?: pulumi.Input<string>;
  /**
   * Port of the host, 1 to 65535. With 0 the engine chooses a free one at each start: see
   * {@link Container.hostPorts}.
   */
  readonly port: pulumi.Input<number>;
  /** Port inside the container, 1 to 65535. */
  readonly containerPort: pulumi.Input<number>;
  /**
   * Last port of the host, if this is a range: it starts with `port`, and inside the container with
   * `containerPort`.
   * @default - the same as `port`: a single port
   */
  readonly lastPort?: pulumi.Input<number>;
  /**
   * Protocol of the ports.
   * @default "tcp"
   */
  readonly protocol?: pulumi.Input<"tcp" | "udp">;
}

/** Something mounted into a container. */
export interface Mount {
  /**
   * A volume of the engine (`volume`), a file or folder of its host (`bind`), or memory (`tmpfs`).
   * @default "volume"
   */
  readonly type?: pulumi.Input<"volume" | "bind" | "tmpfs">;
  /**
   * Name of the volume, or path on the engine's host. For a `Container` on this host, the path may
   * start with `~/`, or with `./` or `../` for the folder of Pulumi.yaml.
   * @default - none: an anonymous volume, or a tmpfs
   */
  readonly source?: pulumi.Input<string>;
  /** Absolute path inside the container. */
  readonly target: pulumi.Input<string>;
  /**
   * Whether the container can only read it.
   * @default false
   */
  readonly readOnly?: pulumi.Input<boolean>;
}

/** A network that a container joins. */
export interface NetworkPlace {
  /** Name of a user-defined network. */
  readonly name: pulumi.Input<string>;
  /**
   * IPv4 address of the container on it.
   * @default - the engine chooses one
   */
  readonly address?: pulumi.Input<string>;
  /**
   * DNS aliases of the container on it, in addition to its name.
   * @default - none
   */
  readonly aliases?: pulumi.Input<pulumi.Input<string>[]>;
}

/** A file with a secret, `/run/secrets/NAME`. */
export interface SecretFile {
  /** Name of the file: letters, digits and `_.-`. */
  readonly name: string;
  /** Content, in UTF-8. Encrypted in Pulumi's state. */
  readonly content: pulumi.Input<string>;
}

/** A file that is written into a container. */
export interface ContainerFile {
  /** Absolute path inside the container. */
  readonly target: string;
  /** Content, in UTF-8; not empty. Encrypted in Pulumi's state. */
  readonly content: pulumi.Input<string>;
}

/** A device of the host in a container, like `docker run --device SOURCE:TARGET:PERMISSIONS`. */
export interface Device {
  /** Path of the device on the engine's host. */
  readonly source: pulumi.Input<string>;
  /**
   * Path of the device inside the container.
   * @default - the same as `source`
   */
  readonly target?: pulumi.Input<string>;
  /**
   * What the container may do with the device: read (`r`), write (`w`) and create a node for it
   * (`m`).
   * @default "rwm"
   */
  readonly permissions?: pulumi.Input<string>;
}

/** Where a container's output goes, like `docker run --log-driver DRIVER --log-opt KEY=VALUE`. */
export interface Logging {
  /**
   * Name of the engine's logging driver.
   * @default - the engine's default driver
   */
  readonly driver?: pulumi.Input<string>;
  /**
   * Options of the driver, such as `max-size`.
   * @default - the engine's
   */
  readonly options?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

/** A health check with the engine's own settings. Durations are written like `10s` or `1m30s`. */
export interface Healthcheck {
  /**
   * `["CMD", PROGRAM, ARGUMENT…]`, which needs no shell, or `["CMD-SHELL", COMMAND]`. It passes if
   * it exits 0.
   */
  readonly tests: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Time before the first probe, and between two probes.
   * @default - the image's, or 30s
   */
  readonly interval?: pulumi.Input<string>;
  /**
   * Time limit of a probe.
   * @default - the image's, or 30s
   */
  readonly timeout?: pulumi.Input<string>;
  /**
   * Number of failed probes in a row after which the container is unhealthy.
   * @default - the image's, or 3
   */
  readonly retries?: pulumi.Input<number>;
  /**
   * Time after a start in which failed probes do not count.
   * @default - the image's, or 0s
   */
  readonly startPeriod?: pulumi.Input<string>;
}

/**
 * A limit of each process (getrlimit(2)), like `docker run --ulimit NAME=SOFT:HARD`. -1 means
 * unlimited.
 */
export interface Ulimit {
  /** Name of the limit, such as `nofile`. */
  readonly name: pulumi.Input<string>;
  /** The limit in effect. */
  readonly soft: pulumi.Input<number>;
  /** The highest value to which a process may raise it. */
  readonly hard: pulumi.Input<number>;
}

/** Resource limits of a container. */
export interface Limits {
  /**
   * Memory, in MiB. Above it the kernel kills a process of the container.
   * @default - no limit
   */
  readonly memory?: pulumi.Input<number>;
  /**
   * Number of processors, such as 0.5.
   * @default - no limit
   */
  readonly cpus?: pulumi.Input<number>;
}

/** An error message if ports cannot be published; undefined otherwise. */
export function publishProblem(ports: readonly pulumi.Unwrap<Publish>[]): string | undefined {
  for (const { port, containerPort, lastPort = port } of ports) {
    if (lastPort < port) return `expected a last port of ${port} or more, got ${lastPort}`;
    const ends = [port, containerPort, lastPort, containerPort + lastPort - port];
    const wrong = ends.find((each) => !Number.isInteger(each) || each < 1 || each > 65_535);
    if (wrong !== undefined) return `expected a port of 1 to 65535, got ${wrong}`;
  }
  return undefined;
}

/** An error message if something cannot be mounted; undefined otherwise. */
export function mountProblem(mounts: readonly pulumi.Unwrap<Mount>[]): string | undefined {
  for (const { type = "volume", source, target } of mounts) {
    const mount = `mount ${JSON.stringify(target)}`;
    if (!target.startsWith("/")) return `${mount}: expected an absolute path as target`;
    if (type === "bind" && !source?.startsWith("/"))
      return `${mount}: expected an absolute path as source (a Container also takes ./PATH)`;
    if (type === "tmpfs" && source !== undefined)
      return `${mount}: a tmpfs mount takes no source, got ${JSON.stringify(source)}`;
    if (type === "volume" && source?.includes("/")) {
      return `${mount}: expected the name of a volume, got ${JSON.stringify(source)}; a path needs the type bind`;
    }
  }
  return undefined;
}

/** An error message if a container cannot have these secrets; undefined otherwise. */
export function secretProblem(secrets: readonly SecretFile[]): string | undefined {
  const names = secrets.map(({ name }) => name);
  const wrong = names.find((name) => !/^[A-Za-z0-9][\w.-]*$/.test(name));
  if (wrong !== undefined)
    return `expected a name of letters, digits and _.- for a secret, got ${JSON.stringify(wrong)}`;
  const twice = repeated(names);
  return twice && `two secrets cannot both be ${twice}`;
}

/**
 * A kernel capability as engines call it: `CAP_NET_RAW` for `NET_RAW` and for itself, and `ALL`.
 */
export const capabilityName = (name: string): string =>
  name === "ALL" || name.startsWith("CAP_") ? name : `CAP_${name}`;

/**
 * Whether a container with only these capabilities also needs KILL. Once its process has switched
 * to another user, the engine's init may not signal it: init would exit at the first stop signal,
 * which kills the process.
 */
export function needsKill(capabilities: readonly string[]): boolean {
  const names = capabilities.map(capabilityName);
  return names.includes("CAP_SETUID") && !names.includes("CAP_KILL");
}

/** The capabilities to add and to drop, as engines call them. */
export function capabilitySet(
  added: readonly string[] = [],
  dropped: readonly string[] = ["ALL"],
  init = true,
): { readonly adds: string[]; readonly drops: string[] } {
  const kill = init && dropped.includes("ALL") && needsKill(added) ? ["KILL"] : [];
  return { drops: dropped.map(capabilityName), adds: [...added, ...kill].map(capabilityName) };
}

/** An error message if the stop grace period is invalid; undefined otherwise. */
export const stopGraceProblem = (seconds = 0): string | undefined =>
  Number.isInteger(seconds) && seconds >= 0
    ? undefined
    : `expected a stop grace period of 0 seconds or more, got ${seconds}`;

import type * as pulumi from "@pulumi/pulumi";
import { firstDuplicate } from "../../internal/util/lists.ts";
import { isPort } from "../../internal/util/numbers.ts";

/** A published port, or a range of ports, like `docker run -p ADDRESS:PORT:CONTAINERPORT`. */
export interface Publish {
  /**
   * IPv4 address of the host to listen on. `0.0.0.0` means all addresses, and bypasses firewalls
   * such as ufw.
   * @default "127.0.0.1"
   */
  readonly address?: pulumi.Input<string>;
  /**
   * Port on the host, 1 to 65535. With 0 the engine chooses a free port at each start: see
   * {@link Container.hostPorts}.
   */
  readonly port: pulumi.Input<number>;
  /** Port inside the container, 1 to 65535. */
  readonly containerPort: pulumi.Input<number>;
  /**
   * Last host port of a port range. The range starts at `port` on the host, and at `containerPort`
   * inside the container.
   * @default - the same as `port`: a single port
   */
  readonly lastPort?: pulumi.Input<number>;
  /**
   * Protocol of the ports.
   * @default "tcp"
   */
  readonly protocol?: pulumi.Input<"tcp" | "udp">;
}

/** A volume, bind mount or tmpfs that is mounted into a container. */
export interface Mount {
  /**
   * The mount's type: a Docker volume (`volume`), a file or folder of the engine's host (`bind`),
   * or memory (`tmpfs`).
   * @default "volume"
   */
  readonly type?: pulumi.Input<"volume" | "bind" | "tmpfs">;
  /**
   * Name of the volume, or path on the engine's host. For a `Container` on the workstation's
   * engine, the path may start with `~/`, or with `./` or `../` to be relative to the folder of
   * Pulumi.yaml.
   * @default - none: an anonymous volume, or a tmpfs
   */
  readonly source?: pulumi.Input<string>;
  /** Absolute path inside the container. */
  readonly target: pulumi.Input<string>;
  /**
   * True if the container can read the mount but not write to it.
   * @default false
   */
  readonly readOnly?: pulumi.Input<boolean>;
  /**
   * `z` or `Z`, to give the source an SELinux label.
   * @internal
   */
  readonly selinux?: string;
}

/** A network that a container joins. */
export interface NetworkPlace {
  /** Name of a user-defined network. */
  readonly name: pulumi.Input<string>;
  /**
   * The container's fixed IPv4 address on this network.
   * @default - the engine chooses an address
   */
  readonly address?: pulumi.Input<string>;
  /**
   * The container's DNS aliases on this network, in addition to the container's name.
   * @default - none
   */
  readonly aliases?: pulumi.Input<pulumi.Input<string>[]>;
}

/** A secret that a container gets as the file `/run/secrets/NAME`. */
export interface SecretFile {
  /** Name of the file: letters, digits and `_.-`. */
  readonly name: string;
  /** The secret's content, in UTF-8. Encrypted in Pulumi's state. */
  readonly content: pulumi.Input<string>;
}

/** A file that is written into a container. */
export interface ContainerFile {
  /** Absolute path inside the container. */
  readonly target: string;
  /** The file's content, in UTF-8. Must not be empty. Encrypted in Pulumi's state. */
  readonly content: pulumi.Input<string>;
  /**
   * The file's numeric owner and group, and its permissions in octal.
   * @internal
   */
  readonly access?: Readonly<Partial<Record<"owner" | "group" | "permissions", string>>>;
}

/** A device of the host in a container, like `docker run --device SOURCE:TARGET:PERMISSIONS`. */
export interface Device {
  /**
   * Path of the device on the engine's host, or a plain string with a CDI name such as
   * `nvidia.com/gpu=all`.
   */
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
   * Options of the logging driver, such as `max-size`.
   * @default - the engine's default options
   */
  readonly options?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

/**
 * A container health check, given as Docker's native health check settings. Durations are written
 * like `10s` or `1m30s`.
 */
export interface Healthcheck {
  /**
   * The health check's command: `["CMD", PROGRAM, ARGUMENT…]`, which needs no shell, or
   * `["CMD-SHELL", COMMAND]`. A probe passes if the command exits 0.
   */
  readonly tests: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Time before the first health probe, and between two probes.
   * @default - the image's interval, or 30s
   */
  readonly interval?: pulumi.Input<string>;
  /**
   * Time limit of one health probe.
   * @default - the image's timeout, or 30s
   */
  readonly timeout?: pulumi.Input<string>;
  /**
   * Number of failed probes in a row after which the container is unhealthy.
   * @default - the image's number of retries, or 3
   */
  readonly retries?: pulumi.Input<number>;
  /**
   * Time after the container's start during which failed health probes do not count.
   * @default - the image's start period, or 0s
   */
  readonly startPeriod?: pulumi.Input<string>;
}

/**
 * A resource limit for each process of a container (getrlimit(2)), like
 * `docker run --ulimit NAME=SOFT:HARD`. -1 means unlimited.
 */
export interface Ulimit {
  /** Name of the limit, such as `nofile`. */
  readonly name: pulumi.Input<string>;
  /** The soft limit, which the kernel enforces. */
  readonly soft: pulumi.Input<number>;
  /** The hard limit: the highest value to which a process may raise its soft limit. */
  readonly hard: pulumi.Input<number>;
}

/** Resource limits of a container. */
export interface Limits {
  /**
   * The container's memory limit, in MiB. If the container exceeds the limit, the kernel kills one
   * of the container's processes.
   * @default - no limit
   */
  readonly memory?: pulumi.Input<number>;
  /**
   * Number of CPUs that the container may use, such as 0.5.
   * @default - no limit
   */
  readonly cpus?: pulumi.Input<number>;
}

export function publishProblem(ports: readonly pulumi.Unwrap<Publish>[]): string | undefined {
  for (const { port, containerPort, lastPort = port } of ports) {
    if (lastPort < port) return `expected a last port of ${port} or more, got ${lastPort}`;
    const ends = [port, containerPort, lastPort, containerPort + lastPort - port];
    const wrong = ends.find((each) => !isPort(each));
    if (wrong !== undefined) return `expected a port of 1 to 65535, got ${wrong}`;
  }
  return undefined;
}

export function mountProblem(mounts: readonly pulumi.Unwrap<Mount>[]): string | undefined {
  for (const { type = "volume", source, target } of mounts) {
    const mount = `mount ${JSON.stringify(target)}`;
    if (!target.startsWith("/")) return `${mount}: expected an absolute path as target`;
    if (type === "bind" && !source?.startsWith("/"))
      return `${mount}: expected an absolute path as source (a Container also takes ./PATH)`;
    if (type === "tmpfs" && source !== undefined)
      return `${mount}: a tmpfs mount takes no source, got ${JSON.stringify(source)}`;
    if (type === "volume" && source?.includes("/")) {
      return (
        `${mount}: expected the name of a volume, got ${JSON.stringify(source)}; ` +
        "a path needs the type bind"
      );
    }
  }
  return undefined;
}

export function secretProblem(secrets: readonly SecretFile[]): string | undefined {
  const names = secrets.map(({ name }) => name);
  const wrong = names.find((name) => !/^[A-Za-z0-9][\w.-]*$/.test(name));
  if (wrong !== undefined)
    return `expected a name of letters, digits and _.- for a secret, got ${JSON.stringify(wrong)}`;
  const twice = firstDuplicate(names);
  return twice && `two secrets cannot both be ${twice}`;
}

/**
 * Returns a kernel capability's name in the form that engines report: `NET_RAW` becomes
 * `CAP_NET_RAW`. `ALL` and names that already have the prefix stay unchanged.
 */
export const capabilityName = (name: string): string =>
  name === "ALL" || name.startsWith("CAP_") ? name : `CAP_${name}`;

/**
 * Returns true if a container with only the given capabilities also needs KILL. Once the
 * container's process has switched to another user (SETUID), the engine's init may not signal that
 * process without KILL. The init would then exit at the first stop signal, which kills the process
 * with no grace period.
 */
export function needsKill(capabilities: readonly string[]): boolean {
  const names = capabilities.map(capabilityName);
  return names.includes("CAP_SETUID") && !names.includes("CAP_KILL");
}

/**
 * Returns the capabilities to add and to drop, named as engines report them. Adds KILL if the
 * container's init needs KILL to forward the stop signal.
 */
export function capabilitySet(
  added: readonly string[] = [],
  dropped: readonly string[] = ["ALL"],
  init = true,
): { readonly adds: string[]; readonly drops: string[] } {
  const kill = init && dropped.includes("ALL") && needsKill(added) ? ["KILL"] : [];
  return { drops: dropped.map(capabilityName), adds: [...added, ...kill].map(capabilityName) };
}

export const stopGraceProblem = (seconds = 0): string | undefined =>
  Number.isInteger(seconds) && seconds >= 0
    ? undefined
    : `expected a stop grace period of 0 seconds or more, got ${seconds}`;

import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import type { Host } from "../../host/machines/host.ts";
import type { AnonymousVolume } from "../../internal/state/records/container.ts";
import type { ReleaseRole } from "../declare/release.ts";
import type { Life } from "../watch/life.ts";
import type { Advice } from "../watch/report.ts";
import type {
  ContainerFile,
  Device,
  Healthcheck,
  Limits,
  Logging,
  Mount,
  NetworkPlace,
  Publish,
  SecretFile,
  Ulimit,
} from "./parts.ts";

export interface ContainerArgs extends Limits {
  /**
   * The host whose engine gets the container. The package declares one connection for each host, which
   * waits for that host's {@link DockerEngine}.
   * @default - the engine of the component's provider
   */
  readonly host?: Host;
  /** The container's name on the engine. */
  readonly containerName: pulumi.Input<string>;
  /**
   * The container's hostname. Not allowed on the networks `host` and `container:…`.
   * @default - the container's short id
   */
  readonly hostname?: pulumi.Input<string>;
  /**
   * The container's image: an id, such as {@link ServiceImage.imageId}, or a reference, such as
   * `nginx:1.30-alpine`. The engine pulls a referenced image that is missing. A tag that moves to a
   * new image is not detected; {@link ServiceImage} pins a digest. For registry credentials use
   * `registryAuth` of `docker.Provider`.
   */
  readonly image: pulumi.Input<string>;
  /**
   * The container's NIS domain name.
   * @default - none
   */
  readonly domainname?: pulumi.Input<string>;
  /**
   * Network to join: `bridge` is the engine's default bridge, `none` is no network, `host` is the
   * host's network, and `container:ID` is the network of another container (docker-run(1),
   * `--network`). Any other value is the name of a user-defined network, such as
   * {@link BridgeNetwork.networkName} or {@link MacvlanNetwork.networkName}. In `container:ID`, use
   * the other container's `containerId` and not its name, so that replacing the other container
   * also replaces this container.
   */
  readonly network: pulumi.Input<string>;
  /**
   * The container's fixed IPv4 address on a user-defined network. The engine refuses an address
   * that another container has, so choose an address outside the network's `ipRange`, from which
   * the engine allocates dynamic addresses.
   * @default - the engine chooses an address
   */
  readonly address?: pulumi.Input<string>;
  /**
   * DNS aliases on a user-defined network, in addition to the container's name.
   * @default - the container's hostname, if set
   */
  readonly aliases?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Additional user-defined networks to join. `network` must also be user-defined.
   * @default - none
   */
  readonly networks?: readonly NetworkPlace[];
  /**
   * True if `up` stops a container that was disconnected from a network before reconnecting the
   * container. After the restart, the container's interface has its former name again, such as
   * `eth0`.
   * @default false
   */
  readonly restartOnReconnect?: boolean;
  /**
   * Container port to publish on the host.
   * @default - none: the container is reachable only at its own address
   */
  readonly publish?: Publish;
  /**
   * Additional ports to publish.
   * @default - none
   */
  readonly ports?: readonly Publish[];
  /**
   * The container's health check: a command that exits 0 when the container is ready. The command
   * runs with `sh -c` inside the container, every second until it passes, then twice a minute. For
   * other timings, or an image without a shell, pass a {@link Healthcheck}.
   * @default - the health check of the image; without such a check, the container is ready when it
   * has stayed up for 3 seconds
   */
  readonly healthcheck?: pulumi.Input<string> | Healthcheck;
  /**
   * Time limit in seconds for one run of the health check. Applies only if `healthcheck` is a
   * command string.
   * @default 30
   */
  readonly probeTimeoutSec?: number;
  /**
   * True if the image must have a health check (`HEALTHCHECK`), and false to switch that check off.
   * @default - the image's check counts if the image has a check. A resource that was deployed with
   * the check switched off keeps it off
   */
  readonly imageHealthcheck?: boolean;
  /**
   * Maximum time to wait for the container to become ready, in seconds.
   * @default - 60, plus the start period and the retries of a {@link Healthcheck}
   */
  readonly healthTimeoutSec?: pulumi.Input<number>;
  /**
   * Seconds that a new container without a health check must stay up to count as ready. Use 0 to
   * skip the wait for a command that cannot fail.
   * @default 3
   */
  readonly stayUpSec?: number;
  /**
   * What is expected of the container. By default, the other arguments decide.
   * @internal
   */
  readonly life?: Life;
  /**
   * The advice after a failed start. By default, the advice names these arguments.
   * @internal
   */
  readonly advice?: Advice;
  /**
   * The texts of the secret files that the container mounts, to mask in its output.
   * @internal
   */
  readonly mountedSecrets?: readonly string[];
  /**
   * The secret texts of the container's Compose project, to hide wherever the container has them.
   * @internal
   */
  readonly projectSecrets?: readonly string[];
  /**
   * Labels that a new container gets, and whose change replaces no container.
   * @internal
   */
  readonly creationLabels?: Readonly<Record<string, string>>;
  /**
   * Returns the line that a destroy prints for an anonymous volume that stays.
   * @internal
   */
  readonly keptVolumeNotice?: (volume: AnonymousVolume) => string;
  /**
   * Coordinates the container with the other containers of its Compose project.
   * @internal
   */
  readonly release?: ReleaseRole;
  /**
   * Inputs of the Docker container, for the keys of a Compose file that no argument expresses.
   * @internal
   */
  readonly providerInputs?: Partial<docker.ContainerArgs>;
  /**
   * True if the container is a one-off job, such as a migration. A job is ready when it has exited
   * with code 0. Any other exit code fails the current `up` and every later `up` until the
   * container is replaced. A job runs again only when its container is replaced.
   * @default false
   */
  readonly job?: boolean;
  /**
   * The container's restart policy. Not allowed for a job.
   * @default "unless-stopped"
   */
  readonly restart?: pulumi.Input<"no" | "on-failure" | "always" | "unless-stopped">;
  /**
   * Maximum number of times that the restart policy `on-failure` restarts the container.
   * @default - no limit
   */
  readonly restartRetries?: pulumi.Input<number>;
  /**
   * Seconds to wait after the stop signal before killing the container. Pulumi uses a new value
   * immediately, but `docker stop` uses the new value only after the container's next replacement.
   * @default 10
   */
  readonly stopGraceSec?: pulumi.Input<number>;
  /**
   * Signal that asks the container to stop, such as `SIGINT`.
   * @default - the image's stop signal, or SIGTERM
   */
  readonly stopSignal?: pulumi.Input<string>;
  /**
   * True if the engine's init program runs as process 1 of the container. The init forwards signals
   * to the command; a shell that runs as process 1 would ignore those signals. Images with their
   * own init, such as s6-overlay or systemd, need `false`.
   * @default true
   */
  readonly init?: boolean;
  /**
   * The container's command and its arguments. An empty string is not allowed in `command`, only in
   * `entrypoint`.
   * @default - the image's command
   */
  readonly command?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * The container's entrypoint: the program that runs `command`, and the program's first arguments.
   * @default - the image's entrypoint
   */
  readonly entrypoint?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * User that the command runs as: a name or an id, and optionally a group, such as `1000:1000`.
   * @default - the image's user
   */
  readonly user?: pulumi.Input<string>;
  /**
   * Additional groups of the user that the container's command runs as, given as names or ids.
   * @default - none
   */
  readonly groupAdd?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * True if the container's command gets a terminal (TTY).
   * @default false
   */
  readonly tty?: pulumi.Input<boolean>;
  /**
   * True if the standard input of the container's command stays open.
   * @default false
   */
  readonly stdinOpen?: pulumi.Input<boolean>;
  /**
   * Working directory of the container's command.
   * @default - the image's working directory
   */
  readonly workingDir?: pulumi.Input<string>;
  /**
   * Environment variables of the container, in addition to the variables that the image sets.
   * @default - none
   */
  readonly environment?: Readonly<Record<string, pulumi.Input<string>>>;
  /**
   * Files with more environment variables, as `NAME=VALUE` lines. Paths are relative to the folder
   * of Pulumi.yaml. Later files override earlier files, and `environment` overrides all files. The
   * syntax is Compose's, but `$NAME` is not expanded; a line that Compose reads differently gets a
   * warning (docs/reference/container-behaviour.md). The values are encrypted in Pulumi's state.
   * @default - none
   */
  readonly envFiles?: readonly string[];
  /**
   * Kernel capabilities to add, such as `NET_ADMIN` (capabilities(7)). `SETUID` implies `KILL`,
   * which the engine's init needs to pass the stop signal to another user's process.
   * @default - none
   */
  readonly capabilities?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Kernel capabilities to drop from the engine's default set. An empty list keeps the whole
   * default set, which images that were built for `docker run` may need.
   * @default ["ALL"]
   */
  readonly dropCapabilities?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Security options, like `docker run --security-opt`. The default keeps `sudo` and other setuid
   * programs from gaining privileges; an empty list allows such programs.
   * @default ["no-new-privileges"]
   */
  readonly securityOpts?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * True if the container gets all capabilities and all devices of its host. Root in a privileged
   * container is root on the host.
   * @default false
   */
  readonly privileged?: pulumi.Input<boolean>;
  /**
   * Devices of the host that the container may use.
   * @default - none
   */
  readonly devices?: readonly Device[];
  /**
   * The PID namespace to join: `host`, or `container:ID`.
   * @default - the container gets its own PID namespace
   */
  readonly pidMode?: pulumi.Input<string>;
  /**
   * The IPC namespace: `private`, `shareable`, `none`, `host`, or `container:ID`.
   * @default - the engine's setting
   */
  readonly ipcMode?: pulumi.Input<string>;
  /**
   * Name of the engine's runtime for this container, such as `runsc`.
   * @default - the engine's default runtime
   */
  readonly runtime?: pulumi.Input<string>;
  /**
   * Size of `/dev/shm`, in MiB.
   * @default - the engine's setting, usually 64
   */
  readonly shmSize?: pulumi.Input<number>;
  /**
   * Soft memory limit, in MiB. The kernel enforces the limit only when the host is short of memory.
   * @default - no limit
   */
  readonly memoryReservation?: pulumi.Input<number>;
  /**
   * The container's CPU weight relative to other containers, which applies when the host's CPUs are
   * busy.
   * @default 1024
   */
  readonly cpuShares?: pulumi.Input<number>;
  /**
   * The processors that the container may use, such as `0-2` or `0,3`.
   * @default - all
   */
  readonly cpuSet?: pulumi.Input<string>;
  /**
   * Kernel parameters of the container's namespaces, such as `net.ipv4.ip_forward`.
   * @default - none
   */
  readonly sysctls?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Resource limits (ulimits) of the container's processes.
   * @default - the engine's default limits
   */
  readonly ulimits?: readonly Ulimit[];
  /**
   * Volume to mount: the volume's name on the engine, and the path inside the container. The engine
   * creates a missing volume, and the volume is kept when the stack is destroyed.
   * @default - none
   */
  readonly volume?: { readonly name: pulumi.Input<string>; readonly path: pulumi.Input<string> };
  /**
   * Additional volumes, bind mounts and tmpfs mounts.
   * @default - none
   */
  readonly mounts?: readonly Mount[];
  /**
   * Additional tmpfs mounts with options: for each path, options of tmpfs(5) such as
   * `size=64m,mode=1777`.
   * @default - none
   */
  readonly tmpfs?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * True if anonymous volumes, such as the volumes from the image's `VOLUME` lines, are deleted
   * with the container. If false, a replacement container mounts the same volumes, and the volumes
   * are kept when the stack is destroyed, as with Compose.
   * @default false
   */
  readonly removeVolumes?: boolean;
  /**
   * True if the container's root file system is read-only, so that the container can write only to
   * its mounts.
   * @default false
   */
  readonly readOnly?: pulumi.Input<boolean>;
  /**
   * Secrets, each written as a file in `/run/secrets` that every user of the container can read.
   * Secrets cannot be combined with `readOnly`.
   * @default - none
   */
  readonly secrets?: readonly SecretFile[];
  /**
   * Files that are written into the container before it starts, and that every user of the
   * container can read. Files cannot be combined with `readOnly`.
   * @default - none
   */
  readonly files?: readonly ContainerFile[];
  /**
   * DNS servers that resolve the names which do not belong to the container's Docker networks.
   * @default - the engine's DNS servers
   */
  readonly dns?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Search domains for the container's `/etc/resolv.conf`.
   * @default - the search domains of the engine's host
   */
  readonly dnsSearch?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Options for the container's `/etc/resolv.conf`, such as `ndots:2`.
   * @default - the resolver options of the engine's host
   */
  readonly dnsOptions?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Entries for the container's `/etc/hosts`, as a map from name to address. The special address
   * `host-gateway` stands for the address of the engine's host.
   * @default - none
   */
  readonly extraHosts?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Logging driver and its options.
   * @default - the engine's setting
   */
  readonly logging?: Logging;
  /**
   * Labels of the container.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

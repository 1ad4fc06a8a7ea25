import type * as pulumi from "@pulumi/pulumi";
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
  /** The container's name on the engine. */
  readonly containerName: pulumi.Input<string>;
  /**
   * The container's hostname. Not allowed on the networks `host` and `container:…`.
   * @default - the container's short id
   */
  readonly hostname?: pulumi.Input<string>;
  /**
   * The image: an id, such as {@link ServiceImage.imageId}, or a reference, such as
   * `nginx:1.30-alpine`, which the engine pulls if it does not have it. A tag that moves to a new
   * image is not detected; {@link ServiceImage} pins a digest. For registry credentials use
   * `registryAuth` of `docker.Provider`.
   */
  readonly image: pulumi.Input<string>;
  /**
   * The container's NIS domain name.
   * @default - none
   */
  readonly domainname?: pulumi.Input<string>;
  /**
   * Network to join: `bridge` is the engine's default bridge, `none` no network, `host` the host's
   * own, `container:ID` that of another container (docker-run(1), `--network`); any other value is
   * the name of a user-defined network, such as {@link BridgeNetwork.networkName} or
   * {@link MacvlanNetwork.networkName}. Give the other container's `containerId`, not its name:
   * then this one is replaced with it.
   */
  readonly network: pulumi.Input<string>;
  /**
   * IPv4 address on a user-defined network. The engine refuses one that another container has: keep
   * it out of the network's `ipRange`, from which the engine chooses the others.
   * @default - the engine chooses one
   */
  readonly address?: pulumi.Input<string>;
  /**
   * DNS aliases on a user-defined network, in addition to the container's name.
   * @default - its hostname, if set
   */
  readonly aliases?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Additional user-defined networks to join. `network` must also be user-defined.
   * @default - none
   */
  readonly networks?: readonly NetworkPlace[];
  /**
   * Whether a container that has lost a network is stopped while `up` reconnects it, so that its
   * interface gets its former name.
   * @default false
   */
  readonly restartOnReconnect?: boolean;
  /**
   * Port to publish.
   * @default - none: it is reachable only at its own address
   */
  readonly publish?: Publish;
  /**
   * Additional ports to publish.
   * @default - none
   */
  readonly ports?: readonly Publish[];
  /**
   * Health check: a command that exits 0 when the container is ready. Runs with `sh -c` inside the
   * container, every second until it passes, then twice a minute. For other timings, or an image
   * without a shell, pass a {@link Healthcheck}.
   * @default - ready when it has stayed up for 3 seconds
   */
  readonly healthcheck?: pulumi.Input<string> | Healthcheck;
  /**
   * Time limit for one run of a `healthcheck` that is a command, in seconds.
   * @default 30
   */
  readonly probeTimeoutSec?: number;
  /**
   * Whether the container is ready when the health check of its image (`HEALTHCHECK`) passes.
   * Without this argument or a `healthcheck`, the image's check is overridden.
   * @default false
   */
  readonly imageHealthcheck?: boolean;
  /**
   * Time to wait until the container is ready, in seconds.
   * @default - 60, plus the start period and the retries of a {@link Healthcheck}
   */
  readonly healthTimeoutSec?: pulumi.Input<number>;
  /**
   * Seconds that a new container without a health check must stay up to be ready; 0 for a command
   * that cannot fail.
   * @default 3
   */
  readonly stayUpSec?: number;
  /**
   * Judges readiness as Compose does: a health check counts if the container has any, and an exit
   * with code 0 is no failure. `requiresCheck` is true if another service waits for this
   * container's health.
   * @internal
   */
  readonly likeCompose?: { readonly requiresCheck: boolean };
  /**
   * Whether the container is a one-off job, such as a migration. It is ready when it has exited
   * with code 0; any other code fails this and every later `up` until the container is replaced. It
   * runs again only when it is replaced.
   * @default false
   */
  readonly job?: boolean;
  /**
   * Restart policy. Not allowed for a job.
   * @default "unless-stopped"
   */
  readonly restart?: pulumi.Input<"no" | "on-failure" | "always" | "unless-stopped">;
  /**
   * How often the restart policy `on-failure` restarts the container.
   * @default - no limit
   */
  readonly restartRetries?: pulumi.Input<number>;
  /**
   * Seconds to wait after the stop signal before killing the container. A new value applies to
   * Pulumi at once, and to `docker stop` from the next replacement on.
   * @default 10
   */
  readonly stopGraceSec?: pulumi.Input<number>;
  /**
   * Signal that asks the container to stop, such as `SIGINT`.
   * @default - the image's, or SIGTERM
   */
  readonly stopSignal?: pulumi.Input<string>;
  /**
   * Whether the engine's init is process 1. It passes signals on, which a shell as process 1 would
   * ignore. Images with an init of their own, such as s6-overlay or systemd, need `false`.
   * @default true
   */
  readonly init?: boolean;
  /**
   * Command and arguments. Only `entrypoint` may have an empty word.
   * @default - the image's command
   */
  readonly command?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Program that runs the command, and its first arguments.
   * @default - the image's entrypoint
   */
  readonly entrypoint?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * User that the command runs as: a name or an id, and optionally a group, such as `1000:1000`.
   * @default - the image's user
   */
  readonly user?: pulumi.Input<string>;
  /**
   * Additional groups of that user, as names or ids.
   * @default - none
   */
  readonly groupAdd?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Whether the command gets a terminal.
   * @default false
   */
  readonly tty?: pulumi.Input<boolean>;
  /**
   * Whether the command's standard input stays open.
   * @default false
   */
  readonly stdinOpen?: pulumi.Input<boolean>;
  /**
   * Working directory of the command.
   * @default - the image's
   */
  readonly workingDir?: pulumi.Input<string>;
  /**
   * Environment variables, in addition to the image's.
   * @default - none
   */
  readonly environment?: Readonly<Record<string, pulumi.Input<string>>>;
  /**
   * Files with further variables, as `NAME=VALUE` lines, relative to the folder of Pulumi.yaml.
   * Later files win, and `environment` wins over all. The syntax is Compose's, but `$NAME` is not
   * expanded; a line that Compose reads differently gets a warning (docs/internals/container.md).
   * The values are encrypted in Pulumi's state.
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
   * Kernel capabilities to drop from those that the engine gives each container. An empty list
   * keeps them all, which images that were made for `docker run` may need.
   * @default ["ALL"]
   */
  readonly dropCapabilities?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Security options, like `docker run --security-opt`. The default keeps `sudo` and other setuid
   * programs from working; an empty list allows them.
   * @default ["no-new-privileges"]
   */
  readonly securityOpts?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Whether the container gets all capabilities and all devices of its host. Root in such a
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
   * @default - a namespace of its own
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
   * The container's weight when processors are scarce.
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
   * Limits of its processes.
   * @default - the engine's
   */
  readonly ulimits?: readonly Ulimit[];
  /**
   * Volume to mount: its name on the engine, and the path inside the container. The engine creates
   * it if it is missing, and it stays when the stack is destroyed.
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
   * Whether anonymous volumes, such as those of the image's `VOLUME` lines, are deleted with the
   * container. Otherwise the container that replaces it gets them, and they stay when the stack is
   * destroyed, as with Compose.
   * @default false
   */
  readonly removeVolumes?: boolean;
  /**
   * Whether the container can write only to its mounts.
   * @default false
   */
  readonly readOnly?: pulumi.Input<boolean>;
  /**
   * Secrets, each a file in `/run/secrets` that every user of the container can read. They need a
   * writable container.
   * @default - none
   */
  readonly secrets?: readonly SecretFile[];
  /**
   * Files that are written into the container before it starts, and that all its users can read.
   * They need a writable container.
   * @default - none
   */
  readonly files?: readonly ContainerFile[];
  /**
   * DNS servers that the engine asks for names outside of its networks.
   * @default - the engine's
   */
  readonly dns?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Search domains for the container's `/etc/resolv.conf`.
   * @default - those of the engine's host
   */
  readonly dnsSearch?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Options for the container's `/etc/resolv.conf`, such as `ndots:2`.
   * @default - those of the engine's host
   */
  readonly dnsOptions?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Lines for the container's `/etc/hosts`: the address of each name. `host-gateway` is the address
   * of the engine's host.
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

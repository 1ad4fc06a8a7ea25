import type * as pulumi from "@pulumi/pulumi";
import type { ContainerArgs } from "../../container/args/args.ts";
import type { Healthcheck } from "../../container/args/parts.ts";
import type { Host } from "../../host/HostScript.ts";
import type { ServiceFilePlace } from "./files.ts";

/** Settings for a service's rolling update or rollback. */
export interface ServicePolicy {
  /**
   * Number of tasks that are changed at the same time; 0 means all.
   * @default 1
   */
  readonly parallelism?: number;
  /**
   * Delay after each batch of tasks, in seconds. With ports in mode `host`, a load balancer must
   * resume using the first updated host before the second host goes down. So set the delay longer
   * than the time for which the load balancer avoids a failed host (nginx: `fail_timeout`, 10 s).
   * @default - 10 in an update of more than one task with a port in mode `host`; else 0
   */
  readonly delaySec?: number;
  /**
   * What happens if a changed task does not become healthy: `rollback` (updates only), `pause` or
   * `continue`. If an update fails, Pulumi keeps the old arguments in its state. After a `pause`,
   * reverting the program to the old arguments therefore shows no change.
   * @default - `rollback` for an update, `pause` for a rollback
   */
  readonly failureAction?: "pause" | "continue" | "rollback";
  /**
   * Whether the old task stops before the new task starts (`stop-first`) or after the new task has
   * started (`start-first`). Two tasks cannot share a host port.
   * @default "stop-first"
   */
  readonly order?: "stop-first" | "start-first";
}

/** A published port of a service, or a range of ports. */
export interface ServicePort {
  /**
   * Must be `0.0.0.0`, because Swarm mode listens on all addresses of a host, and bypasses firewalls
   * such as ufw. Containers on the service's networks need no published port.
   */
  readonly address: string;
  /** The port to publish on the hosts, 1 to 65535. */
  readonly port: number;
  /** Port inside the containers, 1 to 65535. */
  readonly containerPort: number;
  /**
   * To publish a range of ports: the last port of the range on the hosts. The range starts at
   * `port` on the hosts, and at `containerPort` inside the containers.
   * @default - the same as `port`: a single port
   */
  readonly lastPort?: number;
  /**
   * Protocol of the port.
   * @default "tcp"
   */
  readonly protocol?: "tcp" | "udp";
  /**
   * How the port is published. With `host`, only the hosts that run a task accept connections, each
   * for its own task. With `ingress` (the routing mesh), every node of the swarm accepts
   * connections for any task, which needs `ip_vs` in the kernel.
   * @default "host"
   */
  readonly mode?: "host" | "ingress";
}

/** A secret or a config of a service, either given as `content` or already in the swarm. */
export interface ServiceFile extends ServiceFilePlace {
  /**
   * The file's content, in UTF-8: less than 500 KiB for a secret, and less than 1000 KiB for a
   * config (500 KiB before engine 23.0). The content is encrypted in the Pulumi state and never
   * shown. Changing the content updates the service, and the old secret or config is removed once
   * all tasks have the new content.
   * @default - the content of `existing`
   */
  readonly content?: pulumi.Input<string>;
  /**
   * Name of a secret or config that already exists in the swarm, created either outside this
   * program or as a resource of the Docker provider (`docker.Secret`, `docker.ServiceConfig`). The
   * service never changes or removes this secret or config.
   * @default - none: the service creates its own secret or config from `content`
   */
  readonly existing?: pulumi.Input<string>;
}

export interface SwarmServiceArgs
  extends Pick<
    ContainerArgs,
    | "capabilities"
    | "command"
    | "cpus"
    | "dns"
    | "dropCapabilities"
    | "entrypoint"
    | "environment"
    | "extraHosts"
    | "init"
    | "logging"
    | "memory"
    | "mounts"
    | "readOnly"
    | "stopSignal"
    | "user"
    | "workingDir"
  > {
  /**
   * The service's name. Other containers on the service's networks can resolve this name by DNS.
   */
  readonly serviceName: pulumi.Input<string>;
  /** Host of a manager of the swarm. The host must have docker and curl installed. */
  readonly manager: Host;
  /** Id of the swarm: {@link SwarmCluster.clusterId}. A new id replaces the service. */
  readonly clusterId: pulumi.Input<string>;
  /**
   * The image that the tasks run. Pass an image id if every node already has the image (see
   * {@link ImageCopy}), or a reference with a digest for the nodes to pull.
   */
  readonly image: pulumi.Input<string>;
  /**
   * Names of networks to join, such as {@link SwarmNetwork.networkName}.
   * @default - none
   */
  readonly networks?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * DNS aliases of the tasks on all of the service's networks, in addition to the service's name.
   * @default - none
   */
  readonly aliases?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Number of tasks, 1 or more.
   * @default - one task on each node that fits the constraints (mode global); a job has one task
   */
  readonly replicas?: pulumi.Input<number>;
  /**
   * True if the service is a one-off job, such as a migration. A job is ready when each task has
   * exited with code 0; any other code fails `pulumi up`. A job runs again only when it is
   * replaced, and any change of its arguments replaces it.
   * @default false
   */
  readonly job?: boolean;
  /**
   * When the managers replace a task that has exited. Must not be set for a job.
   * @default "always"
   */
  readonly restart?: pulumi.Input<"no" | "on-failure" | "always">;
  /**
   * Maximum number of tasks on one node; 0 means no limit. Does not apply in mode global.
   * @default 0
   */
  readonly maxPerNode?: pulumi.Input<number>;
  /**
   * Constraints that a node must meet to run the service's tasks, such as `node.labels.disk==ssd`
   * or `node.role!=manager`.
   * @default - none
   */
  readonly constraints?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * What the service's name resolves to. With `dnsrr`, the name resolves to the tasks' addresses,
   * round-robin. With `vip`, the name resolves to one virtual address from which the kernel
   * distributes connections, which needs `ip_vs` in the kernel.
   * @default "dnsrr"
   */
  readonly endpointMode?: "dnsrr" | "vip";
  /**
   * Ports to publish.
   * @default - none
   */
  readonly publish?: readonly ServicePort[];
  /**
   * Health check: a command that exits 0 when a task is ready. The command runs with `sh -c` inside
   * the container, for at most 5 seconds. It runs every second until it first passes, then twice a
   * minute. For other timings, or an image without a shell, pass a {@link Healthcheck}. A task that
   * fails its health check is replaced.
   * @default - the image's health check; if the image has none, a task is ready when it has stayed
   * up for 3 seconds
   */
  readonly healthcheck?: pulumi.Input<string> | Healthcheck;
  /**
   * How long to wait until all tasks are ready, in seconds. The delays of a rolling update
   * (`update.delaySec`) do not count towards this limit.
   * @default 120
   */
  readonly healthTimeoutSec?: number;
  /**
   * How long to wait after SIGTERM before killing a task, in seconds. Allow enough time for the
   * longest request that a task serves.
   * @default - the engine's default: 10
   */
  readonly stopGraceSec?: pulumi.Input<number>;
  /**
   * The resources that a node must have free for each task: `memory` in MiB, and `cpus` as a number
   * of processors.
   * @default - nothing
   */
  readonly reservation?: {
    readonly memory?: pulumi.Input<number>;
    readonly cpus?: pulumi.Input<number>;
  };
  /**
   * A volume to mount: `name` is the volume's name on the task's node, and `path` is the mount
   * point inside the container. If the volume is missing, the node creates it with `labels`. A
   * service with a writable volume or folder, here or in `mounts`, stays on one node.
   * @default - none
   */
  readonly volume?: {
    readonly name: pulumi.Input<string>;
    readonly path: pulumi.Input<string>;
    readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  };
  /**
   * True if the data in anonymous volumes, such as those of the image's `VOLUME` lines, may be lost.
   * Each new task gets empty anonymous volumes, so they are otherwise refused, except in a job.
   * @default false
   */
  readonly removeVolumes?: boolean;
  /**
   * The node that has the service's writable volumes and folders, and runs all its tasks: the node's
   * `nodeName`, or the id of a node that a person has joined.
   * @default - the node that has the volumes already, or else the first node by name that meets the
   * constraints. If several nodes have the volumes, the preview asks for this argument
   */
  readonly dataNode?: string;
  /**
   * True if each node is meant to have its own volume or folder, as for a cache. A task that moves
   * to another node then starts with that node's data.
   * @default false
   */
  readonly volumePerNode?: boolean;
  /**
   * Secrets: files that the managers store encrypted, and that a task's node keeps only in memory.
   * @default - none
   */
  readonly secrets?: readonly ServiceFile[];
  /**
   * Configs: files that the managers store, readable by everyone with access to a manager's engine.
   * @default - none
   */
  readonly configs?: readonly ServiceFile[];
  /**
   * Rolling update settings.
   * @default - one task at a time, with a delay between tasks for load balancers; a failure rolls
   * the update back
   */
  readonly update?: ServicePolicy;
  /**
   * How a failed update is rolled back, if `update.failureAction` is `rollback`.
   * @default - one task at a time; a failure pauses the rollback
   */
  readonly rollback?: ServicePolicy;
  /**
   * Labels of the service and its containers, in addition to `dockernet.project` and
   * `dockernet.stack` of the program.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

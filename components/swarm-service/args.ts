import type * as pulumi from "@pulumi/pulumi";
import type { ContainerArgs } from "../container/args.ts";
import type { Healthcheck } from "../container/parts.ts";
import type { Host } from "../host-script/HostScript.ts";
import type { ServiceFilePlace } from "./files.ts";

/** Settings for a service's rolling update or rollback. */
export interface ServicePolicy {
  /**
   * Number of tasks that are changed at the same time; 0 means all.
   * @default 1
   */
  readonly parallelism?: number;
  /**
   * Delay after each batch, in seconds. With ports in mode `host`, a load balancer must find the
   * first host again before the second one stops answering: set more than the time for which it
   * avoids a host that failed (nginx: `fail_timeout`, 10 s).
   * @default - 10 in an update of more than one task with a port in mode `host`; else 0
   */
  readonly delaySec?: number;
  /**
   * What happens if a changed task does not become healthy: `rollback` (updates only), `pause` or
   * `continue`. Pulumi keeps the old arguments if an update fails: after a `pause`, reverting the
   * program to them shows no change.
   * @default - `rollback` for an update, `pause` for a rollback
   */
  readonly failureAction?: "pause" | "continue" | "rollback";
  /**
   * Whether the old task stops before the new one starts (`stop-first`) or after it
   * (`start-first`). Two tasks cannot share a host port.
   * @default "stop-first"
   */
  readonly order?: "stop-first" | "start-first";
}

/** A published port of a service, or a range of ports. */
export interface ServicePort {
  /** Port of the hosts, 1 to 65535. */
  readonly port: number;
  /** Port inside the containers, 1 to 65535. */
  readonly containerPort: number;
  /**
   * Last port of the hosts, if this is a range: it starts with `port`, and inside the containers
   * with `containerPort`.
   * @default - the same as `port`: a single port
   */
  readonly lastPort?: number;
  /**
   * Protocol of the port.
   * @default "tcp"
   */
  readonly protocol?: "tcp" | "udp";
  /**
   * Whether only hosts with a task answer, for their own task (`host`), or every node of the swarm
   * for any task (`ingress`, the routing mesh), which needs `ip_vs` in the kernel. Both listen on
   * all addresses of a host.
   * @default "host"
   */
  readonly mode?: "host" | "ingress";
}

/** A secret or a config of a service, either given as `content` or already in the swarm. */
export interface ServiceFile extends ServiceFilePlace {
  /**
   * Content, in UTF-8: less than 500 KiB for a secret, 1000 KiB for a config (500 before engine
   * 23.0). Encrypted in Pulumi's state, and never shown. Changing it updates the service, and the
   * old secret or config is removed when all tasks have the new one.
   * @default - that of `existing`
   */
  readonly content?: pulumi.Input<string>;
  /**
   * Name of a secret, or a config, of the swarm that this program does not create, or that is a
   * resource of the Docker provider (`docker.Secret`, `docker.ServiceConfig`). It is neither
   * changed nor removed.
   * @default - none: the service has one of its own, with `content`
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
  /** The service's name. On its networks, other containers resolve it. */
  readonly serviceName: pulumi.Input<string>;
  /** Host of a manager of the swarm. It must have the programs docker and curl. */
  readonly manager: Host;
  /** Id of the swarm: {@link SwarmCluster.clusterId}. If it changes, the service is replaced. */
  readonly clusterId: pulumi.Input<string>;
  /**
   * Image of the tasks: an id, if every node has the image (see {@link ImageCopy}), or a reference
   * with a digest, which the nodes pull.
   */
  readonly image: pulumi.Input<string>;
  /**
   * Names of networks to join, such as {@link SwarmNetwork.networkName}.
   * @default - none
   */
  readonly networks?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * DNS aliases of the tasks on all of its networks, in addition to the service's name.
   * @default - none
   */
  readonly aliases?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Number of tasks, 1 or more.
   * @default - one on each node that fits the constraints (mode global); a job has one task
   */
  readonly replicas?: pulumi.Input<number>;
  /**
   * Whether the service is a one-off job, such as a migration. It is ready when each task has
   * exited with code 0; any other code fails the `up`. It runs again only when it is replaced,
   * which any change of its arguments causes.
   * @default false
   */
  readonly job?: boolean;
  /**
   * When the managers replace a task that has ended. Not for a job.
   * @default "always"
   */
  readonly restart?: pulumi.Input<"no" | "on-failure" | "always">;
  /**
   * Largest number of tasks on one node; 0 means no limit. Not for mode global.
   * @default 0
   */
  readonly maxPerNode?: pulumi.Input<number>;
  /**
   * Constraints that a node of a task must meet, such as `node.labels.disk==ssd` or
   * `node.role!=manager`.
   * @default - none
   */
  readonly constraints?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * What the service's name resolves to: its tasks' addresses, round-robin (`dnsrr`), or one
   * address from which the kernel distributes connections (`vip`), which needs `ip_vs` in the
   * kernel.
   * @default "dnsrr"
   */
  readonly endpointMode?: "dnsrr" | "vip";
  /**
   * Ports to publish.
   * @default - none
   */
  readonly publish?: readonly ServicePort[];
  /**
   * Health check: a command that exits 0 when a task is ready. Runs with `sh -c` inside the
   * container, for at most 5 seconds, every second until it passes, then twice a minute. For other
   * timings, or an image without a shell, pass a {@link Healthcheck}. A task that fails it is
   * replaced.
   * @default - the image's; without one a task is ready when it has stayed up for 3 seconds
   */
  readonly healthcheck?: pulumi.Input<string> | Healthcheck;
  /**
   * Time to wait until all tasks are ready, in seconds, without the delays of an update
   * (`update.delaySec`).
   * @default 120
   */
  readonly healthTimeoutSec?: number;
  /**
   * Time to wait after SIGTERM before killing a task, in seconds: enough for the longest request
   * that it answers.
   * @default - the engine's: 10
   */
  readonly stopGraceSec?: pulumi.Input<number>;
  /**
   * What a node must have free for each task: memory in MiB, and processors.
   * @default - nothing
   */
  readonly reservation?: {
    readonly memory?: pulumi.Input<number>;
    readonly cpus?: pulumi.Input<number>;
  };
  /**
   * Volume to mount: its name on the node of the task, which creates it if it is missing, and the
   * path inside the container. A volume that the node creates gets `labels`.
   * @default - none
   */
  readonly volume?: {
    readonly name: pulumi.Input<string>;
    readonly path: pulumi.Input<string>;
    readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  };
  /**
   * Secrets: files that the managers keep encrypted, and that are in memory where a task runs.
   * @default - none
   */
  readonly secrets?: readonly ServiceFile[];
  /**
   * Configs: files that the managers keep, readable by everyone with access to a manager's engine.
   * @default - none
   */
  readonly configs?: readonly ServiceFile[];
  /**
   * Rolling update settings.
   * @default - one after the other, with time between them for load balancers; a failure rolls the
   * update back
   */
  readonly update?: ServicePolicy;
  /**
   * How a failed update is rolled back, if its `failureAction` is `rollback`.
   * @default - one after the other; a failure pauses the rollback
   */
  readonly rollback?: ServicePolicy;
  /**
   * Labels of the service and its containers, in addition to `dockernet.project` and
   * `dockernet.stack` of the program.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

import * as pulumi from "@pulumi/pulumi";
import type { ContainerArgs } from "../Container.ts";
import { type Host, HostScript } from "../host-script/HostScript.ts";
import { checked } from "../lib/checked.ts";
import { childOptions, componentOptions } from "../lib/childOptions.ts";
import { gated } from "../lib/gated.ts";
import { ownerOf, stackLabels } from "../lib/identity.ts";
import { ownIdentity } from "../lib/ownLabels.ts";
import type { ServiceFilePlace } from "../lib/serviceFiles.ts";
import {
  type ServicePolicy,
  type ServicePort,
  type ServiceShape,
  serviceParts,
  serviceProblem,
  updateDelaySec,
} from "../lib/serviceSpec.ts";

/** A secret or a config of a service, with either a content of its own or one that the swarm has already. */
export interface ServiceFile extends ServiceFilePlace {
  /**
   * Content, in UTF-8: less than 500 KiB of a secret, 1000 KiB of a config (500 before engine 23.0). Encrypted in Pulumi's state,
   * and never shown. Another content updates the service, and the secret or config of before is removed when all tasks have the
   * new one.
   * @default - that of `existing`
   */
  readonly content?: pulumi.Input<string>;
  /**
   * Name of a secret, or a config, of the swarm that this program does not create, or that is a resource of the Docker provider
   * (`docker.Secret`, `docker.ServiceConfig`). It is neither changed nor removed.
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
    | "logging"
    | "memory"
    | "mounts"
    | "readOnly"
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
   * Image of the tasks: an id, if every node has the image (see {@link ImageCopy}), or a reference with a digest, which the
   * nodes pull.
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
   * Whether the service does one job and ends, such as a migration. It is ready when each task has ended with exit code 0; any other
   * code fails the `up`. It runs again only when it is replaced, as by any change of its arguments.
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
   * Constraints that a node of a task must meet, such as `node.labels.disk==ssd` or `node.role!=manager`.
   * @default - none
   */
  readonly constraints?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * What the service's name gives: the addresses of its tasks, in turn (`dnsrr`), or one address from which the kernel
   * distributes connections (`vip`), which needs `ip_vs` in the kernel.
   * @default "dnsrr"
   */
  readonly endpointMode?: "dnsrr" | "vip";
  /**
   * Ports to publish.
   * @default - none
   */
  readonly publish?: readonly ServicePort[];
  /**
   * Health check: a command that exits 0 when a task is ready. Runs with `sh -c` inside the container, every second until
   * it passes, then twice a minute. A task that fails it is replaced.
   * @default - the image's; without one a task is ready when it has stayed up for 3 seconds
   */
  readonly healthcheck?: pulumi.Input<string>;
  /**
   * Time to wait until all tasks are ready, in seconds, without the delays of an update (`update.delaySec`).
   * @default 120
   */
  readonly healthTimeoutSec?: number;
  /**
   * Time that a task has to end after SIGTERM before it is killed, in seconds: enough for the longest request that it answers.
   * @default - the engine's: 10
   */
  readonly stopGraceSec?: pulumi.Input<number>;
  /**
   * What a node must have free for each task: memory in MiB, and processors.
   * @default - nothing
   */
  readonly reservation?: { readonly memory?: pulumi.Input<number>; readonly cpus?: pulumi.Input<number> };
  /**
   * Volume to mount: its name on the node of the task, which creates it if it is missing, and the path inside the container.
   * @default - none
   */
  readonly volume?: { readonly name: pulumi.Input<string>; readonly path: pulumi.Input<string> };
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
   * How tasks are changed when the service is.
   * @default - one after the other, with time between them for load balancers; a failure takes the update back
   */
  readonly update?: ServicePolicy;
  /**
   * How tasks are changed back by an update that fails, if its `failureAction` is `rollback`.
   * @default - one after the other; a failure pauses the rollback
   */
  readonly rollback?: ServicePolicy;
  /**
   * Labels of the service and its containers, in addition to `dockernet.project` and `dockernet.stack` of the program.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

/**
 * A service of a swarm, like `docker service create`: the swarm's managers decide where its tasks run, and replace those that
 * end, fail their health check or lose their node. Another name or swarm replaces it; every other change updates it in
 * place, one task after the other. A service of the same name of another owner is refused and not changed. Secrets and configs
 * belong to their service: they are created before it is, and removed after it.
 *
 * All outputs are known once every task is ready: its health check passes, or without one it has stayed up for 3 seconds. A service
 * that does not get there fails the `up` with the last output of a task, and an update is taken back.
 *
 * @example
 * ```ts
 * import { SwarmCluster, SwarmService } from "dockernet";
 *
 * const connection = { host: "10.0.0.11", hostKey: "ssh-ed25519 AAAA…" };
 * const manager = { kind: "ssh", connection } as const;
 * const nodes = [{ nodeName: "node1", address: connection.host, role: "manager", host: manager }] as const;
 * const { clusterId } = new SwarmCluster("swarm", { nodes });
 * const capabilities = ["CHOWN", "DAC_OVERRIDE", "NET_BIND_SERVICE", "SETGID", "SETUID"];
 * const nginx = { image: "nginx:1.28-alpine", capabilities, publish: [{ port: 8080, containerPort: 80 }] };
 * new SwarmService("web", { serviceName: "web", manager, clusterId, ...nginx });
 * ```
 */
export class SwarmService extends pulumi.ComponentResource {
  /** Id of the service. */
  readonly serviceId: pulumi.Output<string>;
  /** Name of the service. */
  readonly serviceName: pulumi.Output<string>;

  constructor(name: string, args: SwarmServiceArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:SwarmService", name, {}, componentOptions(opts));
    const { manager, clusterId, healthTimeoutSec = 120, ...given } = args;
    const own = ownIdentity();
    const known = checked(this, given, (shape) => serviceProblem(shape as ServiceShape));
    const parts = pulumi
      .all([given.secrets?.length || given.configs?.length ? pulumi.secret(known) : known, clusterId])
      .apply(([shape, id]) =>
        serviceParts({ ...(shape as ServiceShape), labels: { ...shape.labels, ...stackLabels(own) } }, id),
      );
    // An upper limit, if the number of tasks is not known yet.
    const replicas = typeof args.replicas === "number" ? args.replicas : undefined;
    const delaySec = args.job ? 0 : updateDelaySec({ update: args.update, publish: args.publish, replicas });
    const service = new HostScript(
      name,
      {
        host: manager,
        script: new URL("service.sh", import.meta.url),
        variables: {
          NAME: args.serviceName,
          SPEC: parts.apply(({ spec }) => spec),
          FILES: parts.apply(({ files }) => files),
          OWNER: ownerOf(own),
          CLUSTER: clusterId,
          WITHIN: String(healthTimeoutSec),
          STAY: staySec(args),
          DELAY: String(delaySec),
        },
        // A job runs again only if it is replaced.
        identity: ["NAME", "CLUSTER", ...(args.job ? ["SPEC"] : [])],
        timeoutSec: healthTimeoutSec + delaySec * MOST_TASKS + MARGIN_SEC,
        expected: "[a-z0-9]{25}",
      },
      childOptions(opts, { parent: this }),
    );

    // The provider takes an output as secret if an input is.
    this.serviceId = pulumi.unsecret(service.stdout);
    this.serviceName = gated(args.serviceName, this.serviceId);
    this.registerOutputs({ serviceId: this.serviceId, serviceName: this.serviceName });
  }
}

/** Time for which tasks must stay up to count as ready, in seconds; empty for those of a job, which end. */
const staySec = ({ job, healthcheck }: SwarmServiceArgs): string => {
  if (job) return "";
  return healthcheck === undefined ? "3" : "1";
};

/** Extra time for the script itself, in seconds. */
const MARGIN_SEC = 60;
/** Number of tasks whose delays the script may wait for. */
const MOST_TASKS = 100;

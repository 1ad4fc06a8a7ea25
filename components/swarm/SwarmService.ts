import * as pulumi from "@pulumi/pulumi";
import { HostScript } from "../host/HostScript.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated, withoutDependencies } from "../internal/pulumi/gated.ts";
import { ownIdentity } from "../internal/pulumi/ownLabels.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { ownerOf, stackLabels } from "../internal/util/identity.ts";
import { wholeNumberProblem } from "../internal/util/numbers.ts";
import type { ServiceFile, SwarmServiceArgs } from "./service/args.ts";
import {
  type ResolvedServiceArgs,
  serviceParts,
  serviceProblem,
  updateDelaySec,
} from "./service/spec.ts";

export type { ServiceFile, SwarmServiceArgs };

/**
 * A service of a swarm, like `docker service create`. The swarm's managers decide where the
 * service's tasks run, and replace any task that exits, fails its health check or loses its node.
 * Changing the name or the swarm replaces the service; every other change updates the service in
 * place, one task at a time. If a service with the same name has another owner, the update fails
 * and leaves that service unchanged. Secrets and configs belong to their service: they are created
 * before the service and removed after the service.
 *
 * All outputs are known once every task is ready. A task is ready when its health check passes or,
 * if there is no health check, when the task has stayed up for 3 seconds. If the service never
 * becomes ready, `pulumi up` fails with the last output of a task, and an update of the service is
 * rolled back.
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
 * const nginx = { image: "nginx:1.30-alpine", capabilities, publish: [{ port: 8080, containerPort: 80 }] };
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
    checked(this, healthTimeoutSec, (seconds) => wholeNumberProblem("healthTimeoutSec", seconds));
    const own = ownIdentity();
    const known = checked(this, given, (shape) => serviceProblem(shape as ResolvedServiceArgs));
    const parts = pulumi
      .all([
        given.secrets?.length || given.configs?.length ? pulumi.secret(known) : known,
        clusterId,
      ])
      .apply(([shape, id]) =>
        serviceParts(
          { ...(shape as ResolvedServiceArgs), labels: { ...shape.labels, ...stackLabels(own) } },
          id,
        ),
      );
    // If `replicas` is a Pulumi output, the number of tasks is not known yet. Treat the number as
    // undefined, so that the rolling update gets the delay that several tasks would need.
    const replicas = typeof args.replicas === "number" ? args.replicas : undefined;
    const delaySec = args.job
      ? 0
      : updateDelaySec({ update: args.update, publish: args.publish, replicas });
    const service = new HostScript(
      name,
      {
        host: manager,
        script: new URL("service/service.sh", import.meta.url),
        variables: {
          NAME: args.serviceName,
          SPEC: parts.apply(({ spec }) => spec),
          FILES: parts.apply(({ files }) => files),
          ...OwnerRecord.write({ owner: ownerOf(own) }),
          CLUSTER: clusterId,
          WITHIN: String(healthTimeoutSec),
          STAY: staySec(args),
          DELAY: String(Math.ceil(delaySec)),
        },
        // A one-off job runs again only when Pulumi replaces the resource, so any change to the
        // job's service specification (SPEC) must cause a replacement.
        identity: ["NAME", "CLUSTER", ...(args.job ? ["SPEC"] : [])],
        livesOn: ["CLUSTER"],
        spansHosts: true,
        timeoutSec: healthTimeoutSec + delaySec * MOST_TASKS + MARGIN_SEC,
        determinedBy: [],
        expected: "[a-z0-9]{25}|spec [0-9]+",
      },
      childOptions(opts, { parent: this }),
    );

    // The command provider marks the script's output as secret if any input is secret, but the
    // service's id and name are not secret.
    this.serviceId = pulumi.unsecret(service.stdout.apply((text) => text.split("\n")[0] ?? ""));
    this.serviceName = gated(withoutDependencies(args.serviceName), pulumi.unsecret(service.done));
    this.registerOutputs({ serviceId: this.serviceId, serviceName: this.serviceName });
  }
}

/**
 * Returns how many seconds a service's tasks must stay up to count as ready. Returns an empty
 * string for a job, whose tasks are meant to exit.
 */
const staySec = ({ job, healthcheck }: SwarmServiceArgs): string => {
  if (job) return "";
  return healthcheck === undefined ? "3" : "1";
};

/**
 * Seconds added to the time limit of service.sh, for the script's work other than waiting for
 * tasks.
 */
const MARGIN_SEC = 60;
/** The number of tasks whose rolling-update delays are added to the time limit of service.sh. */
const MOST_TASKS = 100;

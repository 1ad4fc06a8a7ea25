import * as pulumi from "@pulumi/pulumi";
import { HostScript } from "../host-script/HostScript.ts";
import { checked } from "../lib/pulumi/checked.ts";
import { childOptions, componentOptions } from "../lib/pulumi/childOptions.ts";
import { gated } from "../lib/pulumi/gated.ts";
import { ownIdentity } from "../lib/pulumi/ownLabels.ts";
import { ownerOf, stackLabels } from "../lib/util/identity.ts";
import type { ServiceFile, SwarmServiceArgs } from "./args.ts";
import { type ServiceShape, serviceParts, serviceProblem, updateDelaySec } from "./spec.ts";

export type { ServiceFile, SwarmServiceArgs };

/**
 * A service of a swarm, like `docker service create`: the swarm's managers decide where its tasks
 * run, and replace those that end, fail their health check or lose their node. Changing the name or
 * swarm replaces it; every other change updates it in place, one task after the other. A service of
 * the same name of another owner is refused and not changed. Secrets and configs belong to their
 * service: they are created before it is, and removed after it.
 *
 * All outputs are known once every task is ready: its health check passes, or without one it has
 * stayed up for 3 seconds. A service that never becomes ready fails the `up` with the last output
 * of a task, and an update is rolled back.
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
    const own = ownIdentity();
    const known = checked(this, given, (shape) => serviceProblem(shape as ServiceShape));
    const parts = pulumi
      .all([
        given.secrets?.length || given.configs?.length ? pulumi.secret(known) : known,
        clusterId,
      ])
      .apply(([shape, id]) =>
        serviceParts(
          { ...(shape as ServiceShape), labels: { ...shape.labels, ...stackLabels(own) } },
          id,
        ),
      );
    // An upper limit, if the number of tasks is not known yet.
    const replicas = typeof args.replicas === "number" ? args.replicas : undefined;
    const delaySec = args.job
      ? 0
      : updateDelaySec({ update: args.update, publish: args.publish, replicas });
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
        determinedBy: [],
        expected: "[a-z0-9]{25}|spec [0-9]+",
      },
      childOptions(opts, { parent: this }),
    );

    // The provider takes an output as secret if an input is.
    this.serviceId = pulumi.unsecret(service.stdout.apply((text) => text.split("\n")[0] ?? ""));
    this.serviceName = gated(args.serviceName, pulumi.unsecret(service.done));
    this.registerOutputs({ serviceId: this.serviceId, serviceName: this.serviceName });
  }
}

/**
 * Time for which tasks must stay up to count as ready, in seconds; empty for those of a job, which
 * end.
 */
const staySec = ({ job, healthcheck }: SwarmServiceArgs): string => {
  if (job) return "";
  return healthcheck === undefined ? "3" : "1";
};

/** Extra time for the script itself, in seconds. */
const MARGIN_SEC = 60;
/** Number of tasks whose delays the script may wait for. */
const MOST_TASKS = 100;

import * as pulumi from "@pulumi/pulumi";
import { lastRunOf } from "../host/access/lastRun.ts";
import { watchDeletions } from "../host/data/deletions.ts";
import { HostScript } from "../host/HostScript.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated, withoutDependencies } from "../internal/pulumi/gated.ts";
import { ownIdentity, stackOwner } from "../internal/pulumi/ownLabels.ts";
import { declareChildrenAsync, unknown } from "../internal/pulumi/sdk.ts";
import { formerOwnerOf } from "../internal/state/records/script.ts";
import { SwarmServiceRecord } from "../internal/state/records/swarm.ts";
import { stackLabels } from "../internal/util/identity.ts";
import { wholeNumberProblem } from "../internal/util/numbers.ts";
import { swarmAccessOf } from "./cluster/clusterArgument.ts";
import { declaredNodes } from "./cluster/declaredNodes.ts";
import type { SwarmCluster } from "./SwarmCluster.ts";
import type { ServiceFile, SwarmServiceArgs } from "./service/args.ts";
import { describeServiceChange } from "./service/changes.ts";
import {
  answerAbout,
  isFound,
  refuseImageVolumes,
  refuseUnseenVolumes,
} from "./service/imageVolumes.ts";
import { mayLoseVolumes } from "./service/mounts.ts";
import { constraintFor } from "./service/nodes.ts";
import { secretsOfService } from "./service/secrets.ts";
import {
  type ResolvedServiceArgs,
  type ServiceParts,
  serviceParts,
  serviceProblem,
  updateDelaySec,
} from "./service/spec.ts";
import { placeVolumes } from "./service/volumes.ts";

export type { ServiceFile, SwarmServiceArgs };

export interface ServiceOfClusterArgs extends Omit<SwarmServiceArgs, "manager" | "clusterId"> {
  /** The swarm. A new swarm replaces the service. */
  readonly cluster: SwarmCluster;
}

/**
 * A service of a swarm, like `docker service create`. The swarm's managers decide where the
 * service's tasks run, and replace any task that exits, fails its health check or loses its node.
 * Changing the name or the swarm replaces the service; every other change updates the service in
 * place, one task at a time. If a service with the same name has another owner, the update fails
 * and leaves that service unchanged. Secrets and configs belong to their service: they are created
 * before the service and removed after the service. A service with a writable volume or folder
 * stays on the node that has its data (docs/guides/data-on-hosts.md).
 *
 * All outputs are known once every task is ready. A task is ready when its health check passes or,
 * if there is no health check, when the task has stayed up for 3 seconds. If the service never
 * becomes ready, `pulumi up` fails with the last output of a task, in which secrets are masked, and
 * an update of the service is rolled back.
 *
 * @example
 * ```ts
 * import { SwarmCluster, SwarmService } from "dockernet";
 *
 * const connection = { host: "10.0.0.11", hostKey: "ssh-ed25519 AAAA…" };
 * const cluster = new SwarmCluster("swarm", { hosts: { node1: { kind: "ssh", connection } } });
 * const capabilities = ["CHOWN", "DAC_OVERRIDE", "NET_BIND_SERVICE", "SETGID", "SETUID"];
 * const publish = [{ address: "0.0.0.0", port: 8080, containerPort: 80 }];
 * const nginx = { image: "nginx:1.30-alpine", capabilities, publish };
 * new SwarmService("web", { serviceName: "web", cluster, ...nginx });
 * ```
 */
export class SwarmService extends pulumi.ComponentResource {
  /** Id of the service. */
  readonly serviceId: pulumi.Output<string>;
  /** Name of the service. */
  readonly serviceName: pulumi.Output<string>;

  constructor(
    name: string,
    args: ServiceOfClusterArgs | SwarmServiceArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    super("dockernet:index:SwarmService", name, {}, componentOptions(opts));
    const access = swarmAccessOf(this, args);
    const { cluster: _, ...full } = { cluster: undefined, ...args, ...access };
    const { manager, clusterId, healthTimeoutSec = 120, ...given } = full;
    checked(this, healthTimeoutSec, (seconds) => wholeNumberProblem("healthTimeoutSec", seconds));
    const known = checked(this, given, (shape) => serviceProblem(shape as ResolvedServiceArgs));

    const declared = declaredNodes().ofSwarm(manager, clusterId);
    watchDeletions();
    const last = lastRunOf(name, manager, this).then(SwarmServiceRecord.read);
    const planned = { component: this, name, args: full, opts, declared };
    const formerVolumes = last.then((former) =>
      mayLoseVolumes(full) ? undefined : answerAbout(planned, former?.image),
    );
    const dataNode = declareChildrenAsync(this, async () => {
      const ofFormerImage = await formerVolumes;
      await refuseImageVolumes(planned, (await last)?.image);
      return placeVolumes(planned, await last, isFound(ofFormerImage) ? ofFormerImage : []);
    });
    const hasFiles = given.secrets?.length || given.configs?.length;
    const parts = pulumi
      .all([hasFiles ? pulumi.secret(known) : known, clusterId, dataNode])
      .apply(async ([shape, id, node]) => {
        const former = await last;
        const placed = partsOn(node, {
          shape: shape as ResolvedServiceArgs,
          clusterId: id,
          last: former,
        });
        if (former && former.spec !== placed.spec)
          await refuseUnseenVolumes(planned, former.image, await formerVolumes);
        return placed;
      });
    const owner = stackOwner();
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
          FILES: parts.apply(({ files }) => files),
          ...SwarmServiceRecord.write({
            owner,
            formerOwner: last.then((recorded) => formerOwnerOf(owner, recorded)),
            spec: parts.apply(({ spec }) => spec),
          }),
          CLUSTER: clusterId,
          WITHIN: String(healthTimeoutSec),
          STAY: staySec(full),
          DELAY: String(Math.ceil(delaySec)),
        },
        // A one-off job runs again only when Pulumi replaces the resource, so any change to the
        // job's service specification (SPEC) must cause a replacement.
        identity: ["NAME", "CLUSTER", ...(args.job ? SwarmServiceRecord.variables("spec") : [])],
        livesOn: ["CLUSTER"],
        spansHosts: true,
        timeoutSec: healthTimeoutSec + delaySec * MOST_TASKS + MARGIN_SEC,
        determinedBy: [],
        masked: secretsOfService(args),
        expected: "[a-z0-9]{25}|spec [0-9]+",
        describeChange: describeServiceChange,
      },
      childOptions(opts, { parent: this }),
    );

    // The nodes may have pulled the image only for these tasks.
    const isAccepted = service.done.apply(() => refuseImageVolumes(planned));
    // The command provider marks the script's output as secret if any input is secret, but the
    // service's id and name are not secret.
    const serviceId = service.stdout.apply((text) => text.split("\n")[0] ?? "");
    this.serviceId = pulumi.unsecret(gated(serviceId, isAccepted));
    this.serviceName = gated(withoutDependencies(args.serviceName), pulumi.unsecret(isAccepted));
    this.registerOutputs({ serviceId: this.serviceId, serviceName: this.serviceName });
  }
}

interface Unplaced {
  readonly shape: ResolvedServiceArgs;
  readonly clusterId: string;
  readonly last: SwarmServiceRecord | undefined;
}

/** Returns the inputs of service.sh. `node` is empty for any node, and undefined if unknown. */
function partsOn(node: string | undefined, { shape, clusterId, last }: Unplaced): ServiceParts {
  const owned = { ...shape, labels: { ...shape.labels, ...stackLabels(ownIdentity()) } };
  const anywhere = serviceParts(owned, clusterId);
  // A further constraint would run a finished job again.
  if (node === "" || (shape.job && anywhere.spec === last?.spec)) return anywhere;
  if (node === undefined) return unknown as ServiceParts;
  const constraints = [...(shape.constraints ?? []), constraintFor(node)];
  return serviceParts({ ...owned, constraints }, clusterId);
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

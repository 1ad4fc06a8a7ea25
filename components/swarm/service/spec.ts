import type * as pulumi from "@pulumi/pulumi";
import { healthcheckProblem, healthProbe, secondsOf } from "../../container/args/healthProbes.ts";
import { processSizeProblem } from "../../container/args/limits.ts";
import {
  capabilitySet,
  mountProblem,
  publishProblem,
  stopGraceProblem,
} from "../../container/args/parts.ts";
import { nonEmptyOrUndefined } from "../../internal/util/lists.ts";
import { amountProblem, wholeNumberProblem } from "../../internal/util/numbers.ts";
import type { ServicePolicy, ServicePort, SwarmServiceArgs } from "./args.ts";
import {
  fileLine,
  fileReference,
  filesProblem,
  nameInSwarm,
  type ResolvedServiceFile,
  type ServiceFileKind,
} from "./files.ts";
import {
  anonymousPathsIn,
  anonymousVolumeProblem,
  mayLoseVolumes,
  mountsOf,
  storesIn,
} from "./mounts.ts";
import { CONSTRAINT } from "./nodes.ts";

/** The arguments that define a swarm service, with their Pulumi inputs resolved to plain values. */
export type ResolvedServiceArgs = pulumi.Unwrap<
  Omit<SwarmServiceArgs, "manager" | "clusterId" | "healthTimeoutSec">
>;

const NANOSECONDS = 1_000_000_000;
const MEBIBYTE = 2 ** 20;
/** How many seconds nginx avoids a host after a failure (nginx's `fail_timeout`). */
const NGINX_FAIL_TIMEOUT_SEC = 10;
/**
 * Time limit of a health check that is given as a command string. Changing this value would restart
 * the tasks of existing services.
 */
const PROBE_LIMIT_SEC = 5;

/** Returns the delay after each task of a rolling update, in seconds. */
export function updateDelaySec({
  update = {},
  publish = [],
  replicas,
}: Pick<ResolvedServiceArgs, "update" | "publish" | "replicas">): number {
  const needsDelay = () => replicas !== 1 && publish.some(({ mode = "host" }) => mode === "host");
  return update.delaySec ?? (needsDelay() ? NGINX_FAIL_TIMEOUT_SEC : 0);
}

export function serviceProblem(shape: ResolvedServiceArgs): string | undefined {
  const { serviceName, publish = [], secrets = [], configs = [] } = shape;
  if (!/^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/.test(serviceName)) {
    return `expected a service name of 1 to 63 letters, digits, hyphens and underscores, got ${JSON.stringify(serviceName)}`;
  }
  const problem =
    settingsProblem(shape) ??
    numbersProblem(shape) ??
    stopGraceProblem(shape.stopGraceSec) ??
    healthcheckProblem(shape.healthcheck) ??
    sizeProblem(shape) ??
    publishProblem(publish) ??
    addressProblem(publish) ??
    mountProblem(mountsOf(shape)) ??
    (mayLoseVolumes(shape)
      ? undefined
      : anonymousVolumeProblem(anonymousPathsIn(mountsOf(shape)))) ??
    dataNodeProblem(shape) ??
    filesProblem("secret", secrets) ??
    filesProblem("config", configs);
  return problem && `service ${serviceName}: ${problem}`;
}

const sizeProblem = ({
  environment,
  entrypoint,
  command,
  healthcheck,
}: ResolvedServiceArgs): string | undefined =>
  processSizeProblem({
    environment,
    entrypoint,
    command,
    healthcheck: healthcheck ? healthOf(healthcheck).Test : [],
  });

const numbersProblem = ({
  maxPerNode,
  update,
  rollback,
  memory,
  cpus,
  reservation,
}: ResolvedServiceArgs): string | undefined =>
  wholeNumberProblem("maxPerNode", maxPerNode) ??
  wholeNumberProblem("update.parallelism", update?.parallelism) ??
  wholeNumberProblem("rollback.parallelism", rollback?.parallelism) ??
  amountProblem("update.delaySec", update?.delaySec) ??
  amountProblem("rollback.delaySec", rollback?.delaySec) ??
  amountProblem("memory", memory) ??
  amountProblem("cpus", cpus) ??
  amountProblem("reservation.memory", reservation?.memory) ??
  amountProblem("reservation.cpus", reservation?.cpus);

function settingsProblem({
  replicas,
  publish = [],
  endpointMode = "dnsrr",
  constraints = [],
  rollback = {},
  job,
  restart,
  healthcheck,
}: ResolvedServiceArgs): string | undefined {
  if (replicas !== undefined && !(Number.isInteger(replicas) && replicas >= 1)) {
    return `expected 1 replica or more, got ${replicas}`;
  }
  if (endpointMode === "dnsrr" && publish.some(({ mode }) => mode === "ingress")) {
    return "a port in mode ingress needs the endpoint mode vip, got dnsrr";
  }
  if (rollback.failureAction === "rollback") {
    return "expected pause or continue after a failed rollback, got rollback";
  }
  if (job && (restart ?? healthcheck) !== undefined)
    return "a job runs to completion: omit restart and healthcheck";
  const constraint = constraints.find((each) => !CONSTRAINT.test(each));
  return (
    constraint &&
    `expected a constraint such as node.labels.disk==ssd, got ${JSON.stringify(constraint)}`
  );
}

function addressProblem(publish: readonly ServicePort[]): string | undefined {
  const unconfirmed = publish.find(({ address }) => address !== "0.0.0.0");
  if (!unconfirmed) return undefined;
  return (
    `Swarm mode publishes the port ${unconfirmed.port} on all addresses of a host, also past ufw. ` +
    'Give a public port address: "0.0.0.0", and remove a port that only containers use'
  );
}

function dataNodeProblem(shape: ResolvedServiceArgs): string | undefined {
  const { dataNode, volumePerNode, replicas = 1, maxPerNode, publish = [] } = shape;
  if (dataNode !== undefined && volumePerNode)
    return "expected dataNode or volumePerNode, got both";
  const hasData = storesIn(mountsOf(shape)).length > 0;
  if (dataNode !== undefined && !hasData) return "dataNode needs a writable volume or folder";
  if (dataNode !== undefined && !/^[A-Za-z0-9][A-Za-z0-9-]*$/.test(dataNode))
    return `expected the name or id of a node as dataNode, got ${JSON.stringify(dataNode)}`;
  const hasHostPort = publish.some(({ mode = "host" }) => mode === "host");
  const mostPerNode = hasHostPort ? 1 : maxPerNode || replicas;
  if (!hasData || volumePerNode || replicas <= mostPerNode) return undefined;
  return (
    `a service with a writable volume or folder stays on one node, which cannot run its ${replicas} replicas. ` +
    "If each node is meant to have its own data, set volumePerNode: true. Give a mount without data readOnly: true"
  );
}

/** The two inputs of service.sh. */
export interface ServiceParts {
  /** The service as JSON for the Docker API (ServiceSpec). */
  readonly spec: string;
  /** One line for each secret and config. */
  readonly files: string;
}

export function serviceParts(shape: ResolvedServiceArgs, clusterId: string): ServiceParts {
  const service = { serviceName: shape.serviceName, labels: shape.labels ?? {}, clusterId };
  const filesOf = (kind: ServiceFileKind, files: readonly ResolvedServiceFile[] = []) =>
    files.map((file) => {
      const name = nameInSwarm(kind, file, service);
      return {
        reference: fileReference(kind, file, name),
        line: fileLine(kind, file, name, service),
      };
    });
  const secrets = filesOf("secret", shape.secrets);
  const configs = filesOf("config", shape.configs);
  const references = (files: typeof secrets) =>
    nonEmptyOrUndefined(files.map(({ reference }) => reference));
  return {
    spec: JSON.stringify(
      serviceSpec(shape, { Secrets: references(secrets), Configs: references(configs) }),
    ),
    files: [...secrets, ...configs].map(({ line }) => line).join("\n"),
  };
}

/**
 * Builds the Docker API's ServiceSpec. Keys whose value is undefined are left out of the JSON. Do
 * not reorder the keys, because an unchanged service must serialize to the same text.
 */
const serviceSpec = (shape: ResolvedServiceArgs, files: object) => ({
  Name: shape.serviceName,
  Labels: shape.labels ?? {},
  TaskTemplate: {
    ContainerSpec: {
      Image: shape.image,
      Command: shape.entrypoint,
      Args: nonEmptyOrUndefined(shape.command),
      Dir: shape.workingDir,
      User: shape.user,
      Env: Object.entries(shape.environment ?? {})
        .map(([key, value]) => `${key}=${value}`)
        .sort(),
      Healthcheck: shape.healthcheck === undefined ? undefined : healthOf(shape.healthcheck),
      Init: shape.init ?? true,
      StopSignal: shape.stopSignal,
      StopGracePeriod:
        shape.stopGraceSec === undefined ? undefined : shape.stopGraceSec * NANOSECONDS,
      ...capabilitiesOf(shape),
      ReadOnly: shape.readOnly,
      Hosts:
        shape.extraHosts &&
        Object.entries(shape.extraHosts).map(([host, address]) => `${address} ${host}`),
      DNSConfig: shape.dns && { Nameservers: shape.dns },
      Mounts: nonEmptyOrUndefined(
        mountsOf(shape).map(({ type = "volume", source, target, readOnly }) => ({
          Type: type,
          Source: source,
          Target: target,
          ReadOnly: readOnly,
          VolumeOptions:
            target === shape.volume?.path && shape.volume.labels
              ? { Labels: shape.volume.labels }
              : undefined,
        })),
      ),
      ...files,
      Labels: shape.labels ?? {},
    },
    Resources: resourcesOf(shape),
    LogDriver: shape.logging && { Name: shape.logging.driver, Options: shape.logging.options },
    Networks: (shape.networks ?? []).map((Target) => ({ Target, Aliases: shape.aliases })),
    Placement: { Constraints: shape.constraints ?? [], MaxReplicas: shape.maxPerNode || undefined },
    // A job is a normal service that never restarts its tasks. Docker's mode replicated-job is not
    // used, because engines keep a job's containers after its service is removed (moby#44312).
    RestartPolicy: {
      Condition: CONDITIONS[shape.job ? "no" : (shape.restart ?? "always")],
      Delay: NANOSECONDS,
    },
  },
  Mode: modeOf(shape),
  UpdateConfig: policyOf({
    failureAction: "rollback",
    ...shape.update,
    delaySec: updateDelaySec(shape),
  }),
  RollbackConfig: policyOf(shape.rollback ?? {}),
  EndpointSpec: {
    Mode: shape.endpointMode ?? "dnsrr",
    Ports: (shape.publish ?? []).flatMap(
      ({ port, containerPort, lastPort = port, protocol = "tcp", mode = "host" }) =>
        Array.from({ length: lastPort - port + 1 }, (_, index) => ({
          Protocol: protocol,
          TargetPort: containerPort + index,
          PublishedPort: port + index,
          PublishMode: mode,
        })),
    ),
  },
});

const modeOf = ({ job, replicas = job ? 1 : undefined }: ResolvedServiceArgs) =>
  replicas === undefined ? { Global: {} } : { Replicated: { Replicas: replicas } };

const CONDITIONS = { no: "none", "on-failure": "on-failure", always: "any" } as const;

function resourcesOf({ memory, cpus, reservation }: ResolvedServiceArgs) {
  if ([memory, cpus, reservation].every((each) => each === undefined)) return undefined;
  const amounts = (of: ResolvedServiceArgs["reservation"]) => ({
    MemoryBytes: of?.memory && Math.round(of.memory * MEBIBYTE),
    NanoCPUs: of?.cpus && Math.round(of.cpus * NANOSECONDS),
  });
  return { Limits: amounts({ memory, cpus }), Reservations: amounts(reservation) };
}

function capabilitiesOf({ capabilities, dropCapabilities, init }: ResolvedServiceArgs) {
  const { drops, adds } = capabilitySet(capabilities, dropCapabilities, init);
  return { CapabilityDrop: drops, CapabilityAdd: adds };
}

function healthOf(check: NonNullable<ResolvedServiceArgs["healthcheck"]>) {
  const { tests, interval, timeout, retries, startPeriod }: Exclude<typeof check, string> =
    typeof check === "string" ? healthProbe(check, PROBE_LIMIT_SEC) : check;
  const time = (duration: string | undefined) =>
    duration && Math.round(secondsOf(duration) * NANOSECONDS);
  return {
    Test: tests,
    Interval: time(interval),
    Timeout: time(timeout),
    Retries: retries,
    StartPeriod: time(startPeriod),
  };
}

const policyOf = ({
  parallelism = 1,
  delaySec = 0,
  failureAction = "pause",
  order = "stop-first",
}: ServicePolicy) => ({
  Parallelism: parallelism,
  Delay: Math.round(delaySec * NANOSECONDS),
  FailureAction: failureAction,
  Order: order,
});

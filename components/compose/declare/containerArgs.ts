import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ContainerArgs } from "../../container/args/args.ts";
import { secondsOf } from "../../container/args/healthProbes.ts";
import type { Mount, Publish, Ulimit } from "../../container/args/parts.ts";
import { FINGERPRINT } from "../../internal/pulumi/labels.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { isEmpty } from "../../internal/util/covers.ts";
import { digest } from "../../internal/util/digest.ts";
import { COMPOSE_PROJECT, COMPOSE_SERVICE } from "../../internal/util/dockerNames.ts";
import { CREATOR_LABEL } from "../../internal/util/identity.ts";
import { nonEmptyOrUndefined } from "../../internal/util/lists.ts";
import { mapValues, withoutUndefined } from "../../internal/util/objects.ts";
import { endpointInputs } from "../model/endpoints.ts";
import {
  cpusOf,
  isHealthcheckOff,
  joinedService,
  networkKeysOf,
  restartPolicyOf,
  sizesOf,
} from "../model/services.ts";
import type { Service, ServiceMount } from "../model/types.ts";
import type { PlannedBind, PlannedService } from "../plan/types.ts";
import type { Project } from "../read/readProject.ts";
import type { Fill } from "../read/variables/inputs.ts";
import { adviceFor } from "./advice.ts";
import {
  comparedInputs,
  healthcheckOf,
  securityOptionsOf,
  uncomparedInputs,
} from "./providerInputs.ts";

// Converts a service of a Compose file into the arguments of a `Container`. Where the defaults of
// Compose and `Container` differ, Compose's defaults apply.

/**
 * The image, networks, volumes and containers that a Compose service refers to, resolved for the
 * service's host.
 */
export interface ServiceResources {
  readonly image: pulumi.Input<string>;
  /**
   * Returns the image's entrypoint. This is a function so that the image is inspected only when the
   * entrypoint is needed.
   */
  imageEntrypoint(): pulumi.Input<string[]>;
  networkName(key: string): pulumi.Input<string>;
  volumeName(key: string): pulumi.Input<string>;
  bindSource(bind: PlannedBind): pulumi.Input<string>;
  /** Returns the container id of the first replica of the given Compose service. */
  containerId(service: string): pulumi.Input<string>;
  readonly publishAddress: pulumi.Input<string>;
  readonly healthTimeoutSec: number | undefined;
  readonly fill: Fill;
  readonly labels: Readonly<Record<string, pulumi.Input<string>>>;
}

/**
 * Seconds that a Compose service must stay up to count as ready. This is long enough to catch a
 * service that exits on bad settings, as `docker compose up --wait` does.
 */
const STAY_UP_SEC = 1;

export function containerArgs(
  project: Project,
  planned: PlannedService,
  resources: ServiceResources,
): Omit<ContainerArgs, "containerName"> {
  const { name, declared: service } = planned;
  const { fill } = resources;
  const sizes = sizesOf(service);
  const lifecycle = lifecycleArgs(planned, resources);
  const networks = networkKeysOf(service).map((key) => ({
    name: resources.networkName(key),
    ...endpointInputs(project.model, name, key),
  }));
  const uncompared = withoutUndefined({
    ...uncomparedInputs(service),
    mounts: nonEmptyOrUndefined(mountsWithOptions(planned, resources)),
    mustRun: isRetriedJob(planned) ? false : undefined,
  });
  return {
    image: resources.image,
    ...processArgs(service, resources),
    environment: environmentOf(service, fill),
    user: service.user,
    groupAdd: service.group_add,
    workingDir: service.working_dir,
    tty: service.tty,
    stdinOpen: service.stdin_open,
    init: service.init ?? false,
    stopSignal: service.stop_signal,
    stopGraceSec:
      service.stop_grace_period === undefined
        ? undefined
        : Math.floor(secondsOf(service.stop_grace_period)),
    ...lifecycle,
    advice: adviceFor(project.model, name),
    mountedSecrets: project.files.get(name)?.mounted.flatMap(({ content }) => content ?? []),
    projectSecrets: project.secrets,

    network: networks[0]?.name ?? namespaceMode(service.network_mode, resources) ?? "none",
    hostname: service.hostname,
    domainname: service.domainname,
    ports: publishedPorts(planned, resources.publishAddress),
    dns: service.dns,
    dnsSearch: service.dns_search,
    dnsOptions: service.dns_opt,

    mounts: mountsOf(planned, resources),
    tmpfs: tmpfsOf(service),
    files: nonEmptyOrUndefined(
      project.files.get(name)?.written.map((file) => ({ ...file, content: fill(file.content) })),
    ),
    readOnly: service.read_only,
    devices: service.devices,
    shmSize: sizes.shmSize,

    capabilities: service.cap_add?.map(upperCase),
    dropCapabilities: service.cap_drop?.map(upperCase) ?? [],
    securityOpts: securityOptionsOf(service, project.folder),
    privileged: service.privileged,
    pidMode: namespaceMode(service.pid, resources),
    ipcMode: namespaceMode(service.ipc, resources),
    runtime: service.runtime,
    sysctls: service.sysctls,

    memory: sizes.memory,
    memoryReservation: sizes.memoryReservation,
    cpus: cpusOf(service),
    cpuShares: service.cpu_shares,
    cpuSet: service.cpuset,
    ulimits: ulimitsOf(service),
    logging: service.logging,
    labels: {
      ...mapValues(service.labels, fill),
      ...resources.labels,
      [COMPOSE_PROJECT]: project.model.name,
      [COMPOSE_SERVICE]: name,
      ...(!isEmpty(uncompared) && { [FINGERPRINT]: pulumi.output(uncompared).apply(digest) }),
    },
    creationLabels: { [CREATOR_LABEL]: stackOwner() },
    providerInputs: {
      networksAdvanced: nonEmptyOrUndefined(networks),
      ...comparedInputs(service, fill),
      ...uncompared,
    },
  };
}

const upperCase = (text: string): string => text.toUpperCase();

/**
 * Returns the `entrypoint` and `command` arguments for a service. The Docker provider accepts
 * neither an empty entrypoint nor an empty string in a command. In those cases the whole command
 * line is passed as the entrypoint, which runs the same process.
 */
function processArgs(service: Service, resources: ServiceResources): Partial<ContainerArgs> {
  const entrypoint = service.entrypoint?.map(resources.fill);
  const command = service.command?.map(resources.fill) ?? [];
  const isRefused = entrypoint?.length === 0 || command.includes("");
  if (!isRefused) return { entrypoint, command: nonEmptyOrUndefined(command) };
  const parts = pulumi.output([entrypoint ?? resources.imageEntrypoint(), command]);
  return { entrypoint: parts.apply((words) => words.flat()) };
}

function environmentOf({ environment = {} }: Service, fill: Fill): ContainerArgs["environment"] {
  const variables = Object.entries(environment).filter(
    (entry): entry is [string, string] => entry[1] !== null,
  );
  if (variables.length === 0) return undefined;
  return Object.fromEntries(variables.map(([key, value]) => [key, pulumi.secret(fill(value))]));
}

/**
 * True for a job that the engine restarts after a failure. The provider would take the first exit
 * for the job's end, so the program waits for such a job.
 */
const isRetriedJob = ({ life, declared }: PlannedService): boolean =>
  life.kind === "job" && restartPolicyOf(declared).policy === "on-failure";

function lifecycleArgs(
  planned: PlannedService,
  { fill, healthTimeoutSec }: ServiceResources,
): Partial<ContainerArgs> {
  const { life, declared: service } = planned;
  if (life.kind === "job" && !isRetriedJob(planned)) return { job: true, life };
  const { policy, retries } = restartPolicyOf(service);
  const common = {
    restart: policy as ContainerArgs["restart"],
    restartRetries: retries,
    stayUpSec: STAY_UP_SEC,
    healthTimeoutSec,
    life: { ...life, awaitsFirstResult: healthTimeoutSec === undefined },
  };
  if (isHealthcheckOff(service)) return { ...common, imageHealthcheck: false };
  const { tests, ...timings } = healthcheckOf(service) ?? {};
  if (!tests) return { ...common, imageHealthcheck: true };
  return { ...common, healthcheck: { tests: tests.map(fill), ...timings } };
}

function namespaceMode(
  mode: string | undefined,
  resources: ServiceResources,
): pulumi.Input<string> | undefined {
  const joined = joinedService(mode);
  return joined === undefined
    ? mode
    : pulumi.interpolate`container:${resources.containerId(joined)}`;
}

function publishedPorts(
  { ports }: PlannedService,
  publishAddress: pulumi.Input<string>,
): Publish[] {
  return ports.map(({ address, hostPort, containerPort, protocol }) => ({
    address: address ?? publishAddress,
    port: hostPort,
    containerPort,
    protocol,
  }));
}

const hasVolumeOptions = ({ volume }: ServiceMount): boolean =>
  Boolean(volume?.nocopy || volume?.subpath);

const volumeMountsOf = ({ volumes = [] }: Service): ServiceMount[] =>
  volumes.filter(({ type }) => type === "volume");

function mountsOf({ declared, binds }: PlannedService, resources: ServiceResources): Mount[] {
  const ofVolumes = volumeMountsOf(declared)
    .filter((mount) => !hasVolumeOptions(mount))
    .map(({ source, target, read_only, bind }) => ({
      source: source && resources.volumeName(source),
      target,
      readOnly: read_only,
      selinux: bind?.selinux,
    }));
  const ofPaths = binds
    .filter(({ propagation }) => !propagation)
    .map(
      (bind): Mount => ({
        type: "bind",
        source: resources.bindSource(bind),
        target: bind.target,
        readOnly: bind.readOnly,
        selinux: bind.selinux,
      }),
    );
  return [...ofVolumes, ...ofPaths];
}

/** Returns the mounts that only the provider's input `mounts` can express. */
function mountsWithOptions(
  { declared, binds }: PlannedService,
  resources: ServiceResources,
): docker.types.input.ContainerMount[] {
  const ofVolumes = volumeMountsOf(declared)
    .filter(hasVolumeOptions)
    .map(({ source = "", target, read_only = false, volume }) => ({
      type: "volume",
      source: resources.volumeName(source),
      target,
      readOnly: read_only,
      volumeOptions: { noCopy: volume?.nocopy, subpath: volume?.subpath },
    }));
  const ofPaths = binds
    .filter(({ propagation }) => propagation)
    .map((bind) => ({
      type: "bind",
      source: resources.bindSource(bind),
      target: bind.target,
      readOnly: bind.readOnly,
      bindOptions: { propagation: bind.propagation },
    }));
  return [...ofVolumes, ...ofPaths];
}

function tmpfsOf({ tmpfs = [], volumes = [] }: Service): Record<string, string> {
  const options: Record<string, string> = {};
  for (const entry of tmpfs) {
    const [path = "", ...rest] = entry.split(":");
    options[path] = rest.join(":");
  }
  for (const { target, read_only, tmpfs: settings } of volumes.filter(
    ({ type }) => type === "tmpfs",
  )) {
    const words: string[] = [];
    if (read_only) words.push("ro");
    if (settings?.size) words.push(`size=${settings.size}`);
    if (settings?.mode) words.push(`mode=${settings.mode.toString(8)}`);
    options[target] = words.join(",");
  }
  return options;
}

const ulimitsOf = ({ ulimits = {} }: Service): Ulimit[] =>
  Object.entries(ulimits).map(([name, limit]) =>
    typeof limit === "number"
      ? { name, soft: limit, hard: limit }
      : { name, soft: limit.soft ?? 0, hard: limit.hard ?? 0 },
  );

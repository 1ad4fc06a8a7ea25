import * as pulumi from "@pulumi/pulumi";
import type { ContainerArgs } from "../container/args.ts";
import { secondsOf } from "../container/healthProbes.ts";
import type { Mount, Publish, Ulimit } from "../container/parts.ts";
import { COMPOSE_PROJECT, COMPOSE_SERVICE } from "../lib/util/dockerNames.ts";
import { nonEmptyOrUndefined } from "../lib/util/lists.ts";
import type { Service } from "./model.ts";
import type { PlannedBind, PlannedService } from "./plan/types.ts";
import type { Project } from "./readProject.ts";
import {
  extraHostsOf,
  isAwaitedAs,
  isHealthcheckOff,
  isJob,
  joinedService,
  MIB,
  mayComplete,
  networkKeysOf,
  restartPolicyOf,
  sizesOf,
} from "./services.ts";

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
  const sizes = sizesOf(service);
  const extraHosts = extraHostsOf(service);
  return {
    image: resources.image,
    ...processArgs(service, resources),
    environment: environmentOf(service),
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
    ...lifecycleArgs(project, name, service),

    ...networkArgs(name, service, resources),
    hostname: service.hostname,
    domainname: service.domainname,
    ports: publishedPorts(planned, resources.publishAddress),
    dns: service.dns,
    dnsSearch: service.dns_search,
    dnsOptions: service.dns_opt,
    extraHosts: extraHosts.length > 0 ? Object.fromEntries(extraHosts) : undefined,

    mounts: mountsOf(planned, resources),
    tmpfs: tmpfsOf(service),
    files: nonEmptyOrUndefined(project.files.get(name)?.written),
    readOnly: service.read_only,
    devices: service.devices,
    shmSize: inMib(sizes.shm_size),

    capabilities: service.cap_add?.map(upperCase),
    dropCapabilities: service.cap_drop?.map(upperCase) ?? [],
    securityOpts: service.security_opt ?? [],
    privileged: service.privileged,
    pidMode: namespaceMode(service.pid, resources),
    ipcMode: namespaceMode(service.ipc, resources),
    runtime: service.runtime,
    sysctls: service.sysctls,

    memory: inMib(sizes.mem_limit),
    memoryReservation: inMib(sizes.mem_reservation),
    cpus: Number(service.deploy?.resources?.limits?.cpus ?? service.cpus) || undefined,
    cpuShares: service.cpu_shares,
    cpuSet: service.cpuset,
    ulimits: ulimitsOf(service),
    logging: service.logging,
    labels: {
      ...service.labels,
      ...resources.labels,
      [COMPOSE_PROJECT]: project.model.name,
      [COMPOSE_SERVICE]: name,
    },
  };
}

const upperCase = (text: string): string => text.toUpperCase();
const inMib = (bytes: number): number | undefined => (bytes === 0 ? undefined : bytes / MIB);

/**
 * Returns the `entrypoint` and `command` arguments for a service. The Docker provider accepts
 * neither an empty entrypoint nor an empty string in a command. In those cases the whole command
 * line is passed as the entrypoint, which runs the same process.
 */
function processArgs(
  { entrypoint, command }: Service,
  resources: ServiceResources,
): Partial<ContainerArgs> {
  const isRefused = entrypoint?.length === 0 || command?.includes("");
  if (!isRefused)
    return { entrypoint: entrypoint ?? undefined, command: nonEmptyOrUndefined(command ?? []) };
  const start = pulumi.output(entrypoint ?? resources.imageEntrypoint());
  return { entrypoint: start.apply((words) => [...words, ...(command ?? [])]) };
}

function environmentOf({ environment = {} }: Service): ContainerArgs["environment"] {
  const variables = Object.entries(environment).filter(
    (entry): entry is [string, string] => entry[1] !== null,
  );
  if (variables.length === 0) return undefined;
  return Object.fromEntries(variables.map(([key, value]) => [key, pulumi.secret(value)]));
}

function lifecycleArgs(
  { model, files }: Project,
  name: string,
  service: Service,
): Partial<ContainerArgs> {
  const likeCompose = {
    requiresCheck: isAwaitedAs(model, name, "service_healthy"),
    mayComplete: mayComplete(model, name, service),
    mountedSecrets: files.get(name)?.mounted.flatMap(({ content }) => content ?? []) ?? [],
  };
  if (isJob(model, name)) return { job: true, likeCompose };
  const { policy, retries } = restartPolicyOf(service);
  const common = {
    restart: policy as ContainerArgs["restart"],
    restartRetries: retries,
    stayUpSec: STAY_UP_SEC,
    likeCompose,
  };
  if (isHealthcheckOff(service)) return common;
  if (!service.healthcheck) return { ...common, imageHealthcheck: true };
  const { test: tests = [], interval, timeout, start_period: startPeriod } = service.healthcheck;
  return {
    ...common,
    healthcheck: {
      tests,
      interval,
      timeout,
      startPeriod,
      retries: service.healthcheck.retries || undefined,
    },
  };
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

type NetworkArgs = Pick<ContainerArgs, "network" | "address" | "aliases" | "networks">;

function networkArgs(name: string, service: Service, resources: ServiceResources): NetworkArgs {
  const [first, ...others] = networkKeysOf(service).map((key) => ({
    name: resources.networkName(key),
    address: service.networks?.[key]?.ipv4_address,
    aliases: [...new Set([name, ...(service.networks?.[key]?.aliases ?? [])])],
  }));
  if (!first) return { network: namespaceMode(service.network_mode, resources) ?? "none" };
  return {
    network: first.name,
    address: first.address,
    aliases: first.aliases,
    networks: nonEmptyOrUndefined(others),
  };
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

function mountsOf({ declared, binds }: PlannedService, resources: ServiceResources): Mount[] {
  const ofVolumes = (declared.volumes ?? [])
    .filter(({ type }) => type === "volume")
    .map(({ source, target, read_only }) => ({
      source: source && resources.volumeName(source),
      target,
      readOnly: read_only,
    }));
  const ofPaths = binds.map(
    (bind): Mount => ({
      type: "bind",
      source: resources.bindSource(bind),
      target: bind.target,
      readOnly: bind.readOnly,
    }),
  );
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

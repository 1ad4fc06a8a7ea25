import { homedir } from "node:os";
import { resolve } from "node:path";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { engineShellOf } from "../../host/engine/engineShell.ts";
import { checked } from "../../internal/pulumi/checked.ts";
import { labelInputs } from "../../internal/pulumi/labels.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { refusal } from "../../internal/pulumi/sdk.ts";
import { isEngineNetwork } from "../../internal/util/dockerNames.ts";
import { nonEmptyOrUndefined } from "../../internal/util/lists.ts";
import { wholeNumberProblem } from "../../internal/util/numbers.ts";
import type { ContainerArgs } from "./args.ts";
import { deviceInputs } from "./devices.ts";
import { readEnvFile } from "./envFile.ts";
import { healthcheckProblem, healthProbe, NO_HEALTHCHECK } from "./healthProbes.ts";
import { portCountProblem } from "./limits.ts";
import { normalizeContainerPath } from "./mounts.ts";
import {
  capabilitySet,
  type Mount,
  mountProblem,
  type NetworkPlace,
  type Publish,
  publishProblem,
  secretProblem,
  stopGraceProblem,
} from "./parts.ts";

/**
 * The default stop grace period in seconds, as with `docker stop`. The Docker provider's own
 * default is no grace period.
 */
const STOP_GRACE_SEC = 10;
const PROBE_SEC = 30;

export function containerInputs(
  component: pulumi.Resource,
  args: ContainerArgs,
): docker.ContainerArgs {
  const { publish, ports = [], volume, mounts = [], secrets = [], logging, init = true } = args;
  checked(component, undefined, () => combinationProblem(args) ?? secretProblem(secrets));
  const allPorts = publish ? [publish, ...ports] : [...ports];
  const published = checked(component, allPorts, portsProblem);
  const named = volume ? [{ source: volume.name, target: volume.path }] : [];
  const mounted = checked(component, [...named, ...mounts], (all) =>
    mountProblem(all.map(withAbsoluteSource)),
  );
  const stopGraceSec = checked(component, args.stopGraceSec ?? STOP_GRACE_SEC, stopGraceProblem);
  return {
    name: args.containerName,
    hostname: args.hostname,
    domainname: args.domainname,
    image: args.image,
    entrypoints: args.entrypoint,
    command: checked(component, args.command, commandProblem),
    user: args.user,
    groupAdds: args.groupAdd,
    tty: args.tty,
    stdinOpen: args.stdinOpen,
    // Normalize the working directory the way the engine stores it, or every update would see a
    // difference and replace the container.
    workingDir: checked(component, args.workingDir, workingDirProblem).apply(
      (path) => path && normalizeContainerPath(path),
    ),
    envs: environmentList(component, args),
    ...networking(args),
    ports: published.apply(portList),
    dns: args.dns,
    dnsSearches: args.dnsSearch,
    dnsOpts: args.dnsOptions,
    hosts: args.extraHosts && pulumi.output(args.extraHosts).apply(hostList),
    volumes: mounted.apply((all) => resolveBindSources(component, all)).apply(volumeList),
    removeVolumes: args.removeVolumes ?? false,
    tmpfs: pulumi
      .all([mounted, args.tmpfs])
      .apply(([all, withOptions]) => memoryMounts(all, withOptions)),
    readOnly: args.readOnly,
    uploads: uploadList(component, args),
    capabilities: pulumi
      .all([args.capabilities, args.dropCapabilities])
      .apply(([added, dropped]) => {
        const { adds, drops } = capabilitySet(added, dropped, init);
        return adds.length + drops.length === 0 ? undefined : { adds, drops };
      }),
    securityOpts: args.securityOpts ?? ["no-new-privileges"],
    privileged: args.privileged,
    ...deviceInputs(args.devices),
    pidMode: args.pidMode,
    ipcMode: args.ipcMode,
    runtime: args.runtime,
    shmSize: args.shmSize,
    sysctls: args.sysctls,
    ulimits: nonEmptyOrUndefined(args.ulimits),
    memory: args.memory,
    memoryReservation: args.memoryReservation,
    cpuShares: args.cpuShares,
    cpuSet: args.cpuSet,
    cpus: args.cpus === undefined ? undefined : pulumi.interpolate`${args.cpus}`,
    logDriver: logging?.driver,
    logOpts: logging?.options,
    init,
    stopSignal: args.stopSignal,
    stopTimeout: args.stopGraceSec,
    destroyGraceSeconds: stopGraceSec,
    restart: args.restart ?? "unless-stopped",
    maxRetryCount: args.restartRetries,
    ...(args.job
      ? { attach: true, logs: true, mustRun: false, restart: "no" }
      : { healthcheck: healthcheckOf(component, args) }),
    labels: labelInputs(args.labels),
    ...args.providerInputs,
  };
}

// Check the command and the working directory early, because the provider refuses invalid values
// only after it has removed the old container.
const commandProblem = (words: readonly string[] = []): string | undefined =>
  words.includes("")
    ? "command: the Docker provider refuses an empty word. " +
      'Put the whole command line in entrypoint, which may have ""'
    : undefined;

const workingDirProblem = (path = ""): string | undefined =>
  !path || path.startsWith("/")
    ? undefined
    : `workingDir: expected an absolute path, got ${JSON.stringify(path)}`;

function combinationProblem({
  job,
  restart,
  readOnly,
  secrets,
  stayUpSec,
  probeTimeoutSec,
  ...args
}: ContainerArgs): string | undefined {
  const timeProblem =
    wholeNumberProblem("stayUpSec", stayUpSec) ??
    wholeNumberProblem("probeTimeoutSec", probeTimeoutSec, 1);
  if (timeProblem) return timeProblem;
  if (job && restart !== undefined) return "a job runs to completion: omit restart";
  if (job && (args.healthcheck !== undefined || args.imageHealthcheck))
    return "a job runs to completion: omit its health check";
  if (args.healthcheck !== undefined && args.imageHealthcheck)
    return "expected healthcheck or imageHealthcheck, got both";
  if (readOnly === true && secrets) return "secrets need a writable container: omit readOnly";
  if (readOnly === true && args.files) return "files need a writable container: omit readOnly";
  const relative = args.files?.find(({ target }) => !target.startsWith("/"));
  if (relative)
    return `files: expected an absolute path as target, got ${JSON.stringify(relative.target)}`;
  const isOtherPolicy =
    restart === undefined || (typeof restart === "string" && restart !== "on-failure");
  if (args.restartRetries !== undefined && isOtherPolicy)
    return 'restartRetries needs restart: "on-failure"';
  const mode = [args.network, ...(args.networks ?? []).map(({ name }) => name)].find(
    (name) => typeof name === "string" && isNetworkMode(name),
  );
  return args.networks && mode !== undefined
    ? `expected user-defined networks only, got ${mode} among several networks`
    : undefined;
}

/**
 * Returns true if `network` is a network mode (`bridge`, `host`, `none` or `container:…`) and not a
 * user-defined network. A container with a network mode cannot join more networks.
 */
const isNetworkMode = (network: string): boolean =>
  isEngineNetwork(network) || network.startsWith("container:");

/**
 * Returns the provider inputs `networkMode` and `networksAdvanced`. For a user-defined network the
 * mode is set to `bridge`, because with no mode every preview shows a change (pulumi-docker#1272).
 * The network itself cannot be the mode: the provider sends aliases and addresses only after it has
 * created the container, and the engine drops them for a network that the container already has.
 */
const networking = ({
  network,
  address,
  hostname,
  aliases = hostname === undefined ? [] : [hostname],
  networks = [],
}: ContainerArgs) => ({
  networkMode: pulumi.output(network).apply((name) => (isNetworkMode(name) ? name : "bridge")),
  networksAdvanced: pulumi
    .all([
      { name: network, address, aliases },
      ...networks.map((each) => ({ ...each, aliases: each.aliases ?? aliases })),
    ])
    .apply((places) =>
      places.some(({ name }) => isNetworkMode(name)) ? undefined : places.map(networkInput),
    ),
});

const networkInput = ({ name, address, aliases = [] }: pulumi.Unwrap<NetworkPlace>) => ({
  name,
  ...(aliases.length > 0 && { aliases }),
  ...(address !== undefined && { ipv4Address: address }),
});

/**
 * Returns an error message if a container's published ports are invalid. Unlike a swarm service, a
 * container may use host port 0 to let the engine choose a port, but not in a port range.
 */
function portsProblem(ports: readonly pulumi.Unwrap<Publish>[]): string | undefined {
  const problem = publishProblem(
    ports.map((each) =>
      each.port === 0 && each.lastPort === undefined ? { ...each, port: 1 } : each,
    ),
  );
  if (problem !== undefined) return problem;
  const count = ports.reduce((sum, { port, lastPort = port }) => sum + lastPort - port + 1, 0);
  return portCountProblem(count);
}

/**
 * Expands port ranges into one provider entry per port, sorted in the order in which the provider
 * reads ports back. Returns undefined if no port is published.
 */
const portList = (ports: readonly pulumi.Unwrap<Publish>[]) =>
  nonEmptyOrUndefined(
    ports
      .flatMap(
        ({ address = "127.0.0.1", port, containerPort, lastPort = port, protocol = "tcp" }) =>
          Array.from({ length: lastPort - port + 1 }, (_, index) => ({
            internal: containerPort + index,
            ...(port !== 0 && { external: port + index }),
            ip: address,
            protocol,
          })),
      )
      .sort((a, b) => a.internal - b.internal),
  );

const isRelative = ({ type, source }: pulumi.Unwrap<Mount>): boolean =>
  type === "bind" && /^(\.\.?|~)(\/|$)/.test(source ?? "");

const withAbsoluteSource = (mount: pulumi.Unwrap<Mount>): pulumi.Unwrap<Mount> =>
  isRelative(mount)
    ? { ...mount, source: resolve(String(mount.source).replace(/^~(?=\/|$)/, homedir)) }
    : mount;

/**
 * Makes the relative sources of bind mounts absolute. Throws if a source is relative and the engine
 * is remote, because a remote engine would mount a new, empty folder instead of the workstation's
 * files.
 */
async function resolveBindSources(
  component: pulumi.Resource,
  mounts: readonly pulumi.Unwrap<Mount>[],
) {
  const relative = mounts.find(isRelative);
  if (relative && (await engineShellOf(component))?.isRemote) {
    throw refusal(
      `mount ${JSON.stringify(relative.target)}: the engine is on another host; ` +
        "give an absolute path on that host",
    );
  }
  return mounts.map(withAbsoluteSource);
}

/**
 * Converts volume mounts and bind mounts into the provider's `volumes` input. The provider's
 * `mounts` input is avoided, because a refresh fills that input's options with the engine's
 * defaults, which then count as changes.
 */
const volumeList = (mounts: readonly pulumi.Unwrap<Mount>[]) =>
  nonEmptyOrUndefined(
    mounts
      .filter(({ type }) => type !== "tmpfs")
      .map(({ type, source, target, readOnly, selinux }) => ({
        ...(source !== undefined && { [type === "bind" ? "hostPath" : "volumeName"]: source }),
        containerPath: target,
        ...(readOnly && { readOnly }),
        ...(selinux && { selinuxRelabel: selinux }),
      })),
  );

function memoryMounts(
  mounts: readonly pulumi.Unwrap<Mount>[],
  withOptions: Readonly<Record<string, string>> = {},
) {
  const plain = mounts.filter(({ type }) => type === "tmpfs");
  const all = {
    ...Object.fromEntries(plain.map(({ target, readOnly }) => [target, readOnly ? "ro" : ""])),
    ...withOptions,
  };
  return Object.keys(all).length === 0 ? undefined : all;
}

function uploadList(component: pulumi.Resource, { secrets, files }: ContainerArgs) {
  if (!secrets && !files) return undefined;
  const upload = (subject: string, file: string, content: pulumi.Input<string>) => ({
    file,
    content: pulumi.secret(
      checked(component, content, (text) => (text === "" ? `${subject} is empty` : undefined)),
    ),
  });
  return [
    ...(secrets ?? []).map(({ name, content }) =>
      upload(`secret ${name}`, `/run/secrets/${name}`, content),
    ),
    ...(files ?? []).map(({ target, content, access }) => ({
      ...upload(`file ${target}`, target, content),
      ...access,
    })),
  ];
}

const hostList = (hosts: Readonly<Record<string, string>>) =>
  Object.entries(hosts).map(([host, ip]) => ({ host, ip }));

function healthcheckOf(
  component: pulumi.Resource,
  args: ContainerArgs,
): docker.ContainerArgs["healthcheck"] {
  const { healthcheck, imageHealthcheck, stayUpSec, probeTimeoutSec = PROBE_SEC } = args;
  if (healthcheck === undefined)
    return imageHealthcheck === false && stayUpSec !== 0 ? NO_HEALTHCHECK : undefined;
  return checked(component, healthcheck, healthcheckProblem).apply((known) =>
    typeof known === "string" ? healthProbe(known, probeTimeoutSec) : known,
  );
}

function environmentList(component: pulumi.Resource, { environment, envFiles }: ContainerArgs) {
  if (!environment && !envFiles) return undefined;
  const read = (file: string) => {
    try {
      const { variables, warnings } = readEnvFile(file);
      for (const warning of warnings) logWarning(`envFiles: ${warning}`, component);
      return Object.entries(variables).map(([key, value]) => [key, pulumi.secret(value)] as const);
    } catch (error) {
      throw refusal(`envFiles: ${(error as Error).message}`, component);
    }
  };
  const fromFiles = Object.fromEntries((envFiles ?? []).flatMap(read));
  return Object.entries({ ...fromFiles, ...environment })
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => pulumi.interpolate`${key}=${value}`);
}

import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { checked } from "./checked.ts";
import type { ContainerArgs } from "./containerArgs.ts";
import {
  capabilityName,
  type Mount,
  mountProblem,
  type NetworkPlace,
  type Publish,
  publishProblem,
  secretProblem,
} from "./containerParts.ts";
import { isEngineNetwork } from "./dockerNames.ts";
import { aliveProbe, healthProbe } from "./hardened.ts";
import { labelInputs, withFingerprint } from "./labels.ts";
import { listed } from "./lists.ts";

/** The arguments of a component's container in the form of the Docker provider. */
export function containerInputs(component: pulumi.Resource, args: ContainerArgs): docker.ContainerArgs {
  const { publish, ports = [], volume, mounts = [], secrets = [], logging } = args;
  checked(component, undefined, () => combinationProblem(args) ?? secretProblem(secrets));
  const published = checked(component, [...(publish ? [publish] : []), ...ports], publishProblem);
  const named = volume ? [{ source: volume.name, target: volume.path }] : [];
  const mounted = checked(component, [...named, ...mounts], mountProblem);
  return {
    name: args.containerName,
    hostname: args.hostname,
    image: args.image,
    entrypoints: args.entrypoint,
    command: args.command,
    user: args.user,
    workingDir: args.workingDir,
    envs: args.environment && environmentList(args.environment),
    ...networking(args),
    ports: published.apply(portList),
    dns: args.dns,
    hosts: args.extraHosts && pulumi.output(args.extraHosts).apply(hostList),
    volumes: mounted.apply(volumeList),
    tmpfs: mounted.apply(memoryMounts),
    readOnly: args.readOnly,
    uploads: args.secrets?.map(({ name, content }) => ({
      file: `/run/secrets/${name}`,
      content: pulumi.secret(content),
    })),
    capabilities: pulumi.all([args.capabilities ?? [], args.dropCapabilities ?? ["ALL"]]).apply(capabilitySet),
    securityOpts: ["no-new-privileges"],
    memory: args.memory,
    cpus: args.cpus === undefined ? undefined : pulumi.interpolate`${args.cpus}`,
    logDriver: logging?.driver,
    logOpts: logging?.options,
    init: true, // a shell as process 1 would ignore SIGTERM
    restart: args.restart ?? "unless-stopped",
    ...readiness(args),
    labels: labelInputs(withFingerprint(args.labels, [logging, args.ports, args.extraHosts])),
  };
}

/** Inputs whose changes Pulumi ignores. */
export const ignoredInputs = (args: ContainerArgs): string[] => [
  // containerTrigger.ts replaces the container for these three.
  "networkMode",
  ...(args.publish || args.ports ? ["ports"] : []),
  ...(args.cpus === undefined ? [] : ["cpus"]),
  // The provider reads IPv6 addresses back cut off. They are in the fingerprint.
  ...(args.extraHosts ? ["hosts"] : []),
  // The engine fills these in from the image's own health check.
  ...(args.healthcheck === undefined ? [] : ["healthcheck.startPeriod", "healthcheck.startInterval"]),
  // For new containers only, since those of earlier releases would be replaced.
  ...(hasOwnCheck(args) ? [] : ["healthcheck", "wait", "waitTimeout"]),
];

const hasOwnCheck = ({ healthcheck, imageHealthcheck, job }: ContainerArgs): boolean =>
  healthcheck !== undefined || imageHealthcheck === true || job === true;

function combinationProblem({
  job,
  restart,
  readOnly,
  secrets,
  stayUpSec = 0,
  ...args
}: ContainerArgs): string | undefined {
  if (!Number.isInteger(stayUpSec) || stayUpSec < 0) return `stayUpSec: expected whole seconds, got ${stayUpSec}`;
  if (job && restart !== undefined) return "a job ends: omit restart";
  if (job && (args.healthcheck !== undefined || args.imageHealthcheck)) return "a job ends: omit its health check";
  if (args.healthcheck !== undefined && args.imageHealthcheck)
    return "expected healthcheck or imageHealthcheck, got both";
  if (readOnly === true && secrets) return "secrets need a writable container: omit readOnly";
  const builtIn = [args.network, ...(args.networks ?? []).map(({ name }) => name)].find(
    (name) => typeof name === "string" && isEngineNetwork(name),
  );
  return args.networks && builtIn !== undefined
    ? `expected user-defined networks only, got ${builtIn} among several`
    : undefined;
}

/**
 * Network mode and networks. The mode is `bridge` for a user-defined network: without it every preview shows a change
 * (pulumi-docker#1272).
 */
const networking = ({
  network,
  address,
  hostname,
  aliases = hostname === undefined ? [] : [hostname],
  networks = [],
}: ContainerArgs) => ({
  networkMode: pulumi.output(network).apply((name) => (isEngineNetwork(name) ? name : "bridge")),
  networksAdvanced: pulumi
    .all([
      { name: network, address, aliases },
      ...networks.map((each) => ({ ...each, aliases: each.aliases ?? aliases })),
    ])
    .apply((places) => (places.some(({ name }) => isEngineNetwork(name)) ? undefined : places.map(placeOn))),
});

const placeOn = ({ name, address, aliases = [] }: pulumi.Unwrap<NetworkPlace>) => ({
  name,
  ...(aliases.length > 0 && { aliases }),
  ...(address !== undefined && { ipv4Address: address }),
});

/** An entry for each port, in the order in which the provider reads them back; undefined without any. */
const portList = (ports: readonly pulumi.Unwrap<Publish>[]) =>
  listed(
    ports
      .flatMap(({ address = "127.0.0.1", port, containerPort, lastPort = port, protocol = "tcp" }) =>
        Array.from({ length: lastPort - port + 1 }, (_, index) => ({
          internal: containerPort + index,
          external: port + index,
          ip: address,
          protocol,
        })),
      )
      .sort((a, b) => a.internal - b.internal),
  );

/** Volumes and binds. Not the provider's `mounts`, whose options a refresh reads back with the engine's defaults. */
const volumeList = (mounts: readonly pulumi.Unwrap<Mount>[]) =>
  listed(
    mounts
      .filter(({ type }) => type !== "tmpfs")
      .map(({ type, source, target, readOnly }) => ({
        ...(source !== undefined && { [type === "bind" ? "hostPath" : "volumeName"]: source }),
        containerPath: target,
        ...(readOnly && { readOnly }),
      })),
  );

const memoryMounts = (mounts: readonly pulumi.Unwrap<Mount>[]) => {
  const all = mounts.filter(({ type }) => type === "tmpfs");
  return all.length === 0
    ? undefined
    : Object.fromEntries(all.map(({ target, readOnly }) => [target, readOnly ? "ro" : ""]));
};

const hostList = (hosts: Readonly<Record<string, string>>) => Object.entries(hosts).map(([host, ip]) => ({ host, ip }));

const capabilitySet = ([adds, drops]: readonly (readonly string[])[]) =>
  [adds, drops].every((names) => names?.length === 0)
    ? undefined
    : { drops: drops?.map(capabilityName), adds: adds?.map(capabilityName) };

/** How the provider finds out that the container does what it is for. */
const readiness = ({ job, healthcheck, imageHealthcheck, stayUpSec = 3, healthTimeoutSec = 60 }: ContainerArgs) => {
  if (job) return { attach: true, logs: true, mustRun: false, restart: "no" };
  const waiting = { wait: true, waitTimeout: healthTimeoutSec };
  if (imageHealthcheck) return waiting;
  if (healthcheck !== undefined) return { ...waiting, healthcheck: pulumi.output(healthcheck).apply(healthProbe) };
  return stayUpSec === 0 ? {} : { ...waiting, healthcheck: aliveProbe(stayUpSec) };
};

const environmentList = (environment: Readonly<Record<string, pulumi.Input<string>>>) =>
  Object.entries(environment)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => pulumi.interpolate`${key}=${value}`);

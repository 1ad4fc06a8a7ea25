import {
  type Identity,
  interfaceName,
  objectName,
  overlap,
} from "../../components/internal/index.ts";
import { DEMO, OUTSIDER, overlayContainer } from "../checks/overlayNames.ts";
import type { HostObjects } from "../labs/describe.ts";
import { describedLab, LAB_NAMES, type LabName } from "../labs/index.ts";
import type { HostName } from "../topology/parts.ts";
import { isSwarmPublished } from "../values/publishing.ts";
import { etcdLabOf } from "./etcdCluster.ts";
import { nameOnHosts, swarmCounterNames } from "./names.ts";
import { hasPracticeNodes, labsOn, primaryHostOf } from "./placement.ts";
import { practiceObjects } from "./practiceNodes.ts";
import type { Config } from "./resolved.ts";

/** A reserved subnet or port, and the name of the setting that chooses it, such as `ports.port`. */
export interface Reservation<T> {
  readonly setting: string;
  readonly value: T;
}

/** The subnets, ports and names that an environment needs exclusively on one host. */
export interface Reservations {
  readonly subnets: readonly Reservation<string>[];
  readonly ports: readonly Reservation<number>[];
  /**
   * The names that the environment needs for Docker objects, network namespaces and interfaces on
   * the host, each as `KIND/NAME`, such as `interface/veth-lan`.
   */
  readonly names: readonly string[];
}

export function reservationsOn(config: Config, on: HostName): Reservations {
  const { identity, settings, nodes } = config;
  const present = labsOn(config, on);
  const labs = LAB_NAMES.filter((lab) => present.includes(lab));
  const atHome = labs.filter((lab) => primaryHostOf(config, lab) === on);
  const reservedBy = (lab: LabName) => describedLab(lab).reserves?.(settings[lab]);
  const hasNodes = on === undefined && hasPracticeNodes(config);
  const objects = labs.map((lab) => describedLab(lab).objects);
  if (hasNodes) objects.push(practiceObjects(nodes));
  const subnets = atHome.flatMap((lab) => bySetting(lab, reservedBy(lab)?.subnets));
  if (hasNodes) subnets.push(...bySetting(nodes.lab, { subnet: nodes.subnet }));
  return {
    subnets,
    ports: atHome.flatMap((lab) => bySetting(lab, reservedBy(lab)?.ports)),
    names: [...objects.flatMap((each) => objectNames(identity, each)), ...swarmNames(config, on)],
  };
}

/** Returns the workstation, and each host that runs a single-host lab. */
const homesOf = (config: Config): HostName[] => [
  ...new Set([undefined, ...config.labs.map((lab) => primaryHostOf(config, lab))]),
];

export const allReservations = (config: Config): Reservations[] =>
  homesOf(config).map((on) => reservationsOn(config, on));

/** Returns the ports on which the environment's etcd listens on every host. */
export function etcdPorts({ labs, settings }: Config): Reservation<number>[] {
  const lab = etcdLabOf(labs);
  if (lab === undefined) return [];
  const { clientPort, peerPort, metricsPort } = settings[lab];
  return bySetting(lab, { clientPort, peerPort, ...(metricsPort && { metricsPort }) });
}

/** Returns the port that the swarm's own hit counter publishes on every host. */
export function swarmPorts({
  labs,
  settings,
  hosts,
  publishAddress,
}: Config): Reservation<number>[] {
  const { services, port } = settings.swarm;
  const isPublished = isSwarmPublished(publishAddress, hosts.length === 0);
  return labs.includes("swarm") && services && isPublished ? bySetting("swarm", { port }) : [];
}

/**
 * Returns an error message (`SETTING: message`) for each pair of settings that reserve the same
 * port or overlapping subnets on one host.
 */
export function reservationProblems(config: Config): string[] {
  const onEveryHost = [...etcdPorts(config), ...swarmPorts(config)];
  const problems = portProblems(onEveryHost);
  for (const on of homesOf(config)) {
    const { ports, subnets, names } = reservationsOn(config, on);
    if (on !== undefined) problems.push(...serviceNameProblems(config, names));
    problems.push(...portProblems(on === undefined ? ports : [...onEveryHost, ...ports]));
    for (const [a, b] of clashes(subnets, overlap))
      problems.push(`${b.setting}: ${b.value} overlaps ${a.setting}, ${a.value}`);
  }
  return [...new Set(problems)];
}

/** Only `practice` can have this problem, because its containers have the tutorial's names too. */
function serviceNameProblems(config: Config, names: readonly string[]): string[] {
  if (!config.labs.includes("swarm") || !config.settings.swarm.services) return [];
  const { redis, web } = swarmCounterNames(config);
  const taken = [redis, web].filter((service) => names.includes(`container/${service}`));
  return taken.map(
    (service) =>
      `swarm.services: another lab has a container ${service} on a host of the swarm; set swarm.services: false`,
  );
}

const portProblems = (ports: readonly Reservation<number>[]): string[] =>
  clashes(ports, (a, b) => a === b).map(
    ([a, b]) => `${b.setting}: ${b.value} is already used by ${a.setting}`,
  );

const bySetting = <T>(lab: LabName, values: Readonly<Record<string, T>> = {}): Reservation<T>[] =>
  Object.entries(values).map(([key, value]) => ({ setting: `${lab}.${key}`, value }));

const objectNames = (identity: Identity, objects: HostObjects = {}): string[] =>
  Object.entries(objects).flatMap(([kind, bases]) => {
    const nameOf = kind === "interface" ? interfaceName : objectName;
    return bases.map((base) => `${kind}/${nameOf(identity, base)}`);
  });

/** Returns the names (`KIND/NAME`) of what the lab `swarm` creates on one of the user's hosts. */
function swarmNames(config: Config, on: HostName): string[] {
  const { hosts, labs, settings } = config;
  const host = hosts.find(({ name }) => name === on);
  if (!host || !labs.includes("swarm")) return [];
  const isFirst = host === hosts.find(({ gone }) => !gone);
  const { containers, services } = settings.swarm;
  const names: string[] = [];
  if (containers) names.push(`container/${nameOnHosts(config, overlayContainer(host.number))}`);
  if (containers && isFirst) names.push(`container/${nameOnHosts(config, OUTSIDER)}`);
  names.push(`network/${nameOnHosts(config, DEMO)}`);
  if (services && isFirst) {
    const { volume, redis, web } = swarmCounterNames(config);
    names.push(`volume/${volume}`, `service/${redis}`, `service/${web}`);
  }
  return names;
}

/**
 * Returns every pair of reserved ports or subnets that conflict with each other. Each pair keeps
 * the order of the input list.
 */
function clashes<T>(
  reservations: readonly Reservation<T>[],
  clash: (a: T, b: T) => boolean,
): [Reservation<T>, Reservation<T>][] {
  const pairs: [Reservation<T>, Reservation<T>][] = [];
  for (const [index, later] of reservations.entries()) {
    for (const earlier of reservations.slice(0, index)) {
      if (clash(earlier.value, later.value)) pairs.push([earlier, later]);
    }
  }
  return pairs;
}

import {
  type Identity,
  interfaceName,
  objectName,
  overlap,
} from "../../components/internal/index.ts";
import type { HostObjects } from "../labs/describe.ts";
import { describedLab, LAB_NAMES, type LabName } from "../labs/index.ts";
import type { HostName } from "../topology/parts.ts";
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
    names: [
      ...objects.flatMap((each) => objectNames(identity, each)),
      ...labs.flatMap((lab) => fixedNames(config, lab, on)),
    ],
  };
}

/**
 * Returns the subnets, ports and names that the environment needs exclusively on the workstation
 * and on each host that runs a single-host lab.
 */
export function allReservations(config: Config): Reservations[] {
  const homes = config.labs.map((lab) => primaryHostOf(config, lab));
  const hosts = new Set<HostName>([undefined, ...homes]);
  return [...hosts].map((on) => reservationsOn(config, on));
}

/**
 * Returns an error message (`SETTING: message`) for each pair of settings that reserve the same
 * port or overlapping subnets on one host.
 */
export const reservationProblems = (config: Config): string[] =>
  allReservations(config).flatMap(({ ports, subnets }) => [
    ...clashes(ports, (a, b) => a === b).map(
      ([a, b]) => `${b.setting}: ${b.value} is already used by ${a.setting}`,
    ),
    ...clashes(subnets, overlap).map(
      ([a, b]) => `${b.setting}: ${b.value} overlaps ${a.setting}, ${a.value}`,
    ),
  ]);

const bySetting = <T>(lab: LabName, values: Readonly<Record<string, T>> = {}): Reservation<T>[] =>
  Object.entries(values).map(([key, value]) => ({ setting: `${lab}.${key}`, value }));

const objectNames = (identity: Identity, objects: HostObjects = {}): string[] =>
  Object.entries(objects).flatMap(([kind, bases]) => {
    const nameOf = kind === "interface" ? interfaceName : objectName;
    return bases.map((base) => `${kind}/${nameOf(identity, base)}`);
  });

/**
 * Returns the names (`KIND/NAME`) of the objects that a multi-host lab creates on one of the user's
 * hosts. These names have no environment prefix.
 */
function fixedNames({ hosts, settings }: Config, lab: LabName, on: HostName): string[] {
  const host = hosts.find(({ name }) => name === on);
  const isFirst = host === hosts.find(({ gone }) => !gone);
  const objects =
    (host && describedLab(lab).hostObjects?.(settings[lab], host.number, isFirst)) ?? {};
  return Object.entries(objects).flatMap(([kind, names]) => names.map((name) => `${kind}/${name}`));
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

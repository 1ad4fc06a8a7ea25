import { overlap } from "../../components/lib/cidr.ts";
import { type Identity, interfaceName, objectName } from "../../components/lib/util/identity.ts";
import type { HostObjects } from "../labs/describe.ts";
import { describedLab, LAB_NAMES, type LabName } from "../labs/index.ts";
import type { HostName } from "../topology/parts.ts";
import { hasPracticeNodes, homeOf, labsOn } from "./placement.ts";
import { practiceObjects } from "./practiceNodes.ts";
import type { Config } from "./resolved.ts";

/** A value and the setting that chooses it, for example `ports.port`. */
export interface Reservation<T> {
  readonly setting: string;
  readonly value: T;
}

/** What an environment needs for itself on one host. */
export interface Reservations {
  readonly subnets: readonly Reservation<string>[];
  readonly ports: readonly Reservation<number>[];
  /** Names on the host and its engine, as `KIND/NAME`. */
  readonly names: readonly string[];
}

export function reservationsOn(config: Config, on: HostName): Reservations {
  const { identity, settings, nodes } = config;
  const present = labsOn(config, on);
  const labs = LAB_NAMES.filter((lab) => present.includes(lab));
  const atHome = labs.filter((lab) => homeOf(config, lab) === on);
  const reservedBy = (lab: LabName) => describedLab(lab).reserves?.(settings[lab]);
  const hasNodes = on === undefined && hasPracticeNodes(config);
  const objects = [
    ...labs.map((lab) => describedLab(lab).objects),
    ...(hasNodes ? [practiceObjects(nodes)] : []),
  ];
  return {
    subnets: [
      ...atHome.flatMap((lab) => bySetting(lab, reservedBy(lab)?.subnets)),
      ...(hasNodes ? bySetting(nodes.lab, { subnet: nodes.subnet }) : []),
    ],
    ports: atHome.flatMap((lab) => bySetting(lab, reservedBy(lab)?.ports)),
    names: [
      ...objects.flatMap((each) => objectNames(identity, each)),
      ...labs.flatMap((lab) => fixedNames(config, lab, on)),
    ],
  };
}

/** The reservations of each host that has a single-host lab, and of the one that runs Pulumi. */
export const allReservations = (config: Config): Reservations[] =>
  [...new Set([undefined, ...config.labs.map((lab) => homeOf(config, lab))])].map((on) =>
    reservationsOn(config, on),
  );

/** The reservations that cannot both be met on their host, as `SETTING: message`. */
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
  Object.entries(objects).flatMap(([kind, bases]) =>
    bases.map(
      (base) => `${kind}/${(kind === "interface" ? interfaceName : objectName)(identity, base)}`,
    ),
  );

/** The names on one of the user's hosts that are the same in all environments. */
function fixedNames({ hosts, settings }: Config, lab: LabName, on: HostName): string[] {
  const host = hosts.find(({ name }) => name === on);
  const isFirst = host === hosts.find(({ gone }) => !gone);
  const objects =
    (host && describedLab(lab).hostObjects?.(settings[lab], host.number, isFirst)) ?? {};
  return Object.entries(objects).flatMap(([kind, names]) => names.map((name) => `${kind}/${name}`));
}

const clashes = <T>(reservations: readonly Reservation<T>[], clash: (a: T, b: T) => boolean) =>
  reservations.flatMap((b, index) =>
    reservations.slice(0, index).flatMap((a) => (clash(a.value, b.value) ? [[a, b] as const] : [])),
  );

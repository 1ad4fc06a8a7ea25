import { RunError } from "@pulumi/pulumi/errors.js";
import type * as z from "zod";
import {
  DEFAULT_ENGINE,
  defaultPort,
  defaultSubnet,
  type Identity,
  isInside,
  LOOPBACK,
} from "../../components/internal/index.ts";
import { describedLab, LAB_NAMES, type LabSettings } from "../labs/index.ts";
import type { HostSettings } from "../values/fields.ts";
import { etcdClientsProblems } from "./etcdCluster.ts";
import { twoCountersProblems, withOneHitCounter } from "./hitCounters.ts";
import { type OwnHost, ownHost } from "./hosts.ts";
import { derivesNewNames } from "./names.ts";
import { hostsOf, placementProblems } from "./placement.ts";
import { nodeNames, practiceNodes } from "./practiceNodes.ts";
import { reservationProblems } from "./reservations.ts";
import type { Config } from "./resolved.ts";
import { keysAt, parseSettings, type Settings } from "./schema.ts";

/**
 * The settings whose values are YAML lists, maps or booleans. Pulumi passes these values to the
 * program as JSON strings.
 */
const STRUCTURED = new Set<string>([
  "labs",
  "hosts",
  "hostImages",
  "probes",
  "guardPorts",
  "acceptClearTraffic",
  "shortOutputs",
  "shipped",
  ...LAB_NAMES,
]);

/**
 * Validates a stack's settings and fills in the defaults. Throws a single error that lists every
 * problem. `raw` has the values as Pulumi passes them: strings, with lists and maps encoded as
 * JSON.
 */
export function parseConfig(
  identity: Identity,
  raw: Readonly<Record<string, string>>,
  images = "official",
  engine = DEFAULT_ENGINE,
): Config {
  const given = Object.fromEntries(Object.entries(raw).map(decode));
  const blanks = blanksIn(given, []);
  if (blanks.length > 0) throw settingsError(identity, blanks.map(blankProblem));
  const result = parseSettings(given);
  if (!result.success) throw settingsError(identity, result.error.issues.map(describeIssue));
  if (images !== "official" && images !== "debian") {
    throw settingsError(identity, [
      `environment variable DOCKERNET_IMAGES: expected official or debian, got ${images}`,
    ]);
  }

  const { labs, publishAddress, hostImages } = result.data;
  const settings = withOneHitCounter({ labs, settings: resolveLabSettings(identity, result.data) });
  const hosts: OwnHost[] = [];
  const hostProblems: string[] = [];
  for (const attempt of result.data.hosts.map(attemptHost)) {
    if ("host" in attempt) hosts.push(attempt.host);
    else hostProblems.push(attempt.problem);
  }
  const nodes = practiceNodes(labs, settings);
  const copiesImages = hosts.length === 0 || hostImages.copy === true;
  const config: Config = {
    identity,
    labs,
    settings,
    publishAddress,
    guardPorts: result.data.guardPorts ?? hosts.length > 0,
    shortOutputs: result.data.shortOutputs,
    isShipped: result.data.shipped,
    images,
    hostImages,
    copiesImages,
    engine,
    hosts,
    derivesNames: derivesNewNames(identity, result.data.hosts.length),
    nodes,
  };

  const listed = result.data.hosts;
  const named = listed.length > 0 ? listed : nodeNames(nodes.count).map((name) => ({ name }));
  const problems = [...placementProblems(config, named), ...hostProblems];
  const hasMultiHostLab = labs.some((lab) => hostsOf(config, lab) === "all");
  if (hasMultiHostLab) problems.push(...listed.flatMap(loopbackProblem));
  for (const lab of LAB_NAMES.filter((name) => labs.includes(name))) {
    const labProblems = describedLab(lab).problems?.(settings[lab], named.length) ?? [];
    for (const problem of labProblems) problems.push(`${lab}.${problem}`);
  }
  if (labs.includes("overlay") && labs.includes("swarm")) problems.push(OVERLAY_WITH_SWARM);
  if (labs.includes("overlay") && labs.includes("etcd")) problems.push(OVERLAY_WITH_ETCD);
  problems.push(...twoCountersProblems(config), ...reservationProblems(config));
  problems.push(...etcdClientsProblems(config));
  if (problems.length > 0) throw settingsError(identity, problems);
  return config;
}

/** Stands for each value of Pulumi.prod.yaml that only the user knows. */
const BLANK = "FILL-IN";

/** Returns the paths of the settings that the user has yet to fill in. */
function blanksIn(value: unknown, path: readonly string[]): string[] {
  if (value === BLANK) return [path.join(".")];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) => blanksIn(each, [...path, key]));
}

const WANTED_VALUES: Readonly<Record<string, string>> = {
  address: "the machine's IPv4 address, such as 10.0.8.11",
  user: "the user with which you log in, such as admin",
};

function blankProblem(path: string): string {
  const wanted = WANTED_VALUES[path.split(".").at(-1) ?? ""] ?? "your value";
  return `${path}: replace ${BLANK} with ${wanted}`;
}

const OVERLAY_WITH_SWARM =
  "labs: expected overlay or swarm, got both; an engine cannot use both a cluster store and a swarm";

const OVERLAY_WITH_ETCD =
  "labs: expected etcd or overlay, got both; overlay already includes the etcd cluster";

/**
 * Returns the settings of all labs with the defaults filled in. Each lab's default subnet and port
 * are derived from the environment's name and the lab's position in `LABS`.
 */
const resolveLabSettings = (identity: Identity, settings: z.output<typeof Settings>): LabSettings =>
  Object.fromEntries(
    LAB_NAMES.map((name, number) => {
      const share = {
        identity,
        subnet: defaultSubnet(identity, number),
        port: defaultPort(identity, number),
      };
      return [name, describedLab(name).resolve(settings[name], share)];
    }),
  ) as unknown as LabSettings;

/** Parses only the setting `hosts`. Throws a RunError if the setting is invalid. */
export function parseHosts(raw = "[]"): HostSettings[] {
  const [, value] = decode(["hosts", raw]);
  const result = parseSettings({ hosts: value });
  if (!result.success) throw new RunError(result.error.issues.map(describeIssue).join("\n  "));
  return result.data.hosts;
}

/** Returns the names of valid raw settings, and `LAB.KEY` for each setting of a lab. */
export function settingPaths(raw: Readonly<Record<string, string>>): string[] {
  const ofLabs = LAB_NAMES.flatMap((lab) => {
    const [, settings] = decode([lab, raw[lab] ?? "{}"]);
    return Object.keys(settings ?? {}).map((key) => `${lab}.${key}`);
  });
  return [...Object.keys(raw), ...ofLabs];
}

function decode([key, value]: [string, string]): [string, unknown] {
  if (!STRUCTURED.has(key)) return [key, value];
  try {
    return [key, JSON.parse(value)];
  } catch {
    return [key, value];
  }
}

function attemptHost(
  settings: HostSettings,
  index: number,
): { host: OwnHost } | { problem: string } {
  try {
    return { host: ownHost(settings, index) };
  } catch (error) {
    return { problem: `hosts.${index}.${(error as Error).message}` };
  }
}

const loopbackProblem = ({ address }: HostSettings, index: number): string[] =>
  isInside(LOOPBACK, address)
    ? [`hosts.${index}.address: expected an address that the other hosts can reach, got ${address}`]
    : [];

function describeIssue(issue: z.core.$ZodIssue): string {
  if (issue.code === "unrecognized_keys") {
    const before = issue.path.map((part) => `${String(part)}.`).join("");
    const known = keysAt(issue.path).join(", ");
    return issue.keys
      .map((key) => `${before}${key}: no such setting; expected one of ${known}`)
      .join("\n  ");
  }
  return `${issue.path.join(".")}: ${issue.message}`;
}

export const settingsError = ({ stack }: Identity, problems: readonly string[]) =>
  new RunError(
    `settings of stack ${stack} (stacks/Pulumi.${stack}.yaml):\n  ${problems.join("\n  ")}`,
  );

import { RunError } from "@pulumi/pulumi/errors.js";
import type * as z from "zod";
import { isInside } from "../../components/lib/cidr.ts";
import { DEFAULT_ENGINE } from "../../components/lib/util/dockerNames.ts";
import { defaultPort, defaultSubnet, type Identity } from "../../components/lib/util/identity.ts";
import { LOOPBACK } from "../../components/lib/util/ranges.ts";
import { describedLab, LAB_NAMES, type LabSettings } from "../labs/index.ts";
import { EVERY_ADDRESS, type HostSettings } from "./fields.ts";
import { twoCountersProblems, withOneHitCounter } from "./hitCounters.ts";
import { type OwnHost, ownHost } from "./hosts.ts";
import { hostsOf, placementProblems } from "./placement.ts";
import { nodeNames, practiceNodes } from "./practiceNodes.ts";
import { reservationProblems } from "./reservations.ts";
import type { Config } from "./resolved.ts";
import { keysAt, parseSettings, type Settings } from "./schema.ts";

/** Keys whose values are YAML lists, maps or booleans, which reach the program as JSON. */
const STRUCTURED = new Set<string>(["labs", "hosts", "hostImages", "probes", ...LAB_NAMES]);

/**
 * Checks the settings of a stack and fills in its defaults; throws one error that lists everything
 * wrong with them. The values are as Pulumi hands them over: strings, with lists and maps in JSON.
 */
export function parseConfig(
  identity: Identity,
  raw: Readonly<Record<string, string>>,
  images = "official",
  engine = DEFAULT_ENGINE,
): Config {
  const result = parseSettings(Object.fromEntries(Object.entries(raw).map(decode)));
  if (!result.success) throw refusal(identity, result.error.issues.map(describe));
  if (images !== "official" && images !== "debian") {
    throw refusal(identity, [
      `environment variable DOCKERNET_IMAGES: expected official or debian, got ${images}`,
    ]);
  }

  const { labs, publishAddress, hostImages } = result.data;
  const settings = withOneHitCounter({ labs, settings: resolved(identity, result.data) });
  const found = result.data.hosts.map(attemptHost);
  const hosts = found.flatMap((each) => ("host" in each ? each.host : []));
  const nodes = practiceNodes(labs, settings);
  const copiesImages = hosts.length === 0 || hostImages.copy === true;
  const config: Config = {
    identity,
    labs,
    settings,
    publishAddress,
    images,
    hostImages,
    copiesImages,
    engine,
    hosts,
    nodes,
  };

  const listed = result.data.hosts;
  const named = listed.length > 0 ? listed : nodeNames(nodes.count).map((name) => ({ name }));
  const problems = [
    ...placementProblems(config, named),
    ...found.flatMap((each) => ("problem" in each ? [each.problem] : [])),
    ...(labs.some((lab) => hostsOf(config, lab) === "all") ? listed.flatMap(loopbackProblem) : []),
    ...LAB_NAMES.filter((lab) => labs.includes(lab)).flatMap((lab) =>
      (describedLab(lab).problems?.(settings[lab], named.length) ?? []).map(
        (each) => `${lab}.${each}`,
      ),
    ),
    ...(labs.includes("overlay") && labs.includes("swarm") ? [TWO_GENERATIONS] : []),
    ...(labs.includes("overlay") && labs.includes("etcd") ? [TWO_CLUSTERS] : []),
    ...twoCountersProblems(config),
    ...reservationProblems(config),
  ];
  if (problems.length > 0) throw refusal(identity, problems);
  return config;
}

const TWO_GENERATIONS =
  "labs: expected overlay or swarm, got both; an engine cannot use both a cluster store and a swarm";

const TWO_CLUSTERS =
  "labs: expected etcd or overlay, got both; overlay already includes the etcd cluster";

/**
 * The settings of all labs with their defaults filled in: each lab has its share of the
 * environment's subnets and ports.
 */
const resolved = (identity: Identity, settings: z.output<typeof Settings>): LabSettings =>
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

/** An address at which the host itself reaches what it publishes on `publishAddress`. */
export const reachableAddress = (publishAddress: string): string =>
  publishAddress === EVERY_ADDRESS ? "127.0.0.1" : publishAddress;

/** Parses only the setting `hosts`; throws if it is invalid. */
export function parseHosts(raw = "[]"): HostSettings[] {
  const [, value] = decode(["hosts", raw]);
  const result = parseSettings({ hosts: value });
  if (!result.success) throw new RunError(result.error.issues.map(describe).join("\n  "));
  return result.data.hosts;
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

function describe(issue: z.core.$ZodIssue): string {
  if (issue.code === "unrecognized_keys") {
    const before = issue.path.map((part) => `${String(part)}.`).join("");
    const known = keysAt(issue.path).join(", ");
    return issue.keys
      .map((key) => `${before}${key}: no such setting; expected one of ${known}`)
      .join("\n  ");
  }
  return `${issue.path.join(".")}: ${issue.message}`;
}

const refusal = ({ stack }: Identity, problems: readonly string[]) =>
  new RunError(
    `settings of stack ${stack} (stacks/Pulumi.${stack}.yaml):\n  ${problems.join("\n  ")}`,
  );

import type * as pulumi from "@pulumi/pulumi";
import { logWarning, markProgramAsLab } from "../../components/forLabs.ts";
import type { Check } from "../checks/kinds.ts";
import { placeCheckOnHost } from "../checks/onHost.ts";
import { checksOf, type LabOutputs } from "../checks/schema.ts";
import { describedLab, type LabName, type LabSettings } from "../labs/index.ts";
import type { HostAccess } from "../settings/access.ts";
import {
  hostsOf,
  isLabOnGoneHost,
  labsOn,
  primaryHostOf,
  usesHosts,
} from "../settings/placement.ts";
import { publicAddressWarnings } from "../settings/publicAddresses.ts";
import type { Config } from "../settings/resolved.ts";
import type { TopologyPart } from "../topology/parts.ts";
import { joinParts, type Topology } from "../topology/topology.ts";
import type { Directions } from "./directions.ts";
import { Lab } from "./lab.ts";
import { accessToAll, isAlive } from "./labHosts.ts";
import { createSharedResources, type SharedResources } from "./shared.ts";

type Build<L extends LabName> = (
  lab: Lab,
  settings: LabSettings[L],
  shared: SharedResources,
) => LabOutputs;

/** The function that declares each lab's resources. index.ts has the table. */
export type Builds = { readonly [L in LabName]: Build<L> };

interface BuiltLab extends LabOutputs {
  readonly name: LabName;
  readonly parts: readonly TopologyPart[];
}

function build<L extends LabName>(
  builds: Builds,
  name: L,
  config: Config,
  shared: SharedResources,
): BuiltLab {
  const on = primaryHostOf(config, name);
  const lab = new Lab(name, name, shared, shared.siteOf(on));
  const outputs = builds[name](lab, config.settings[name], shared);
  return {
    ...outputs,
    name,
    parts: lab.parts,
    checks: outputs.checks.map((check) => placeCheckOnHost(on, check)),
  };
}

/**
 * Builds all configured labs. Multi-host labs are built first, because they restart the engines and
 * supply the overlay network that single-host labs may join.
 */
function buildAll(builds: Builds, config: Config, shared: SharedResources): BuiltLab[] {
  const { labs } = config;
  const isMultiHost = (name: LabName) => hostsOf(config, name) === "all";
  const multiHost = labs.filter(isMultiHost).map((name) => build(builds, name, config, shared));
  const [overlay] = multiHost.flatMap((each) => each.overlay ?? []);
  const singleHost = labs
    .filter((name) => !isMultiHost(name) && !isLabOnGoneHost(config, name))
    .map((name) => build(builds, name, config, { ...shared, overlay }));
  return [...multiHost, ...singleHost].sort((a, b) => labs.indexOf(a.name) - labs.indexOf(b.name));
}

/**
 * Keeps declaring the image resources of hosts marked `gone`, even after a lab has moved to another
 * host. Otherwise Pulumi would try to delete the images on a host that no longer exists.
 */
function keepLostImages(config: Config, shared: SharedResources): void {
  const placed = config.labs.filter((name) => primaryHostOf(config, name) !== undefined);
  const images = placed.flatMap((name) => describedLab(name).needs.images);
  if (placed.includes("app") && config.settings.app.expect.length > 0) images.push("tiny");
  for (const service of images) {
    for (const host of shared.hosts()) if (!isAlive(host)) shared.imageOn(service, host);
  }
}

export interface Outputs extends Directions {
  readonly hosts: Record<string, pulumi.Input<HostAccess>>;
  readonly checks: Check[];
  readonly topology: Topology;
  readonly quorum?: pulumi.Input<string>;
  readonly etcdClients?: pulumi.Output<object>;
}

/** Builds the configured labs and merges their outputs. */
export function buildLabs(builds: Builds, config: Config): Outputs {
  markProgramAsLab();
  for (const warning of publicAddressWarnings(config)) logWarning(warning);
  const shared = createSharedResources(config);
  const built = buildAll(builds, config, shared);
  keepLostImages(config, shared);
  const hosts = usesHosts(config)
    ? shared.hosts().filter(({ name }) => labsOn(config, name).length > 0)
    : [];
  const notes = built.flatMap((each) => each.notes ?? []);
  const quorum = built.map((each) => each.quorum).find((each) => each !== undefined);
  const etcdClients = built.find((each) => each.etcdClients)?.etcdClients;
  return {
    ...(quorum !== undefined && { quorum }),
    ...(etcdClients && { etcdClients }),
    urls: Object.assign({}, ...built.map(({ urls }) => urls)),
    ...(notes.length > 0 && { notes }),
    hosts: accessToAll(hosts.filter(isAlive)),
    topology: joinParts([{ name: config.nodes.lab, parts: shared.parts() }, ...built]),
    checks: built.flatMap(({ name, checks }) => checksOf(name, checks)).sort(byRow),
  };
}

/**
 * Compares checks by tutorial row. Checks of the same row keep the order in which they were
 * declared.
 */
const byRow = (a: Check, b: Check): number => a.row.localeCompare(b.row, "en", { numeric: true });

import { labelLinesProblem } from "../../lib/util/labelLines.ts";
import { pathsOverlap } from "../model/paths.ts";
import { joinedService, NAMESPACE_KEYS, namedVolumesOf } from "../model/services.ts";
import { activePoolsOf, composeSubnetsOf } from "../model/subnets.ts";
import type { ComposeModel } from "../model/types.ts";
import type { ComposePlan, PlannedNetwork, PlannedService } from "./types.ts";

/** Returns a problem for each network, volume or namespace that cannot span the services' hosts. */
export function acrossHostsProblems({ project, services, networks }: ComposePlan): string[] {
  const overlays = networks.filter(({ driver }) => driver === "overlay");
  return [
    ...overlays.flatMap(overlayProblems),
    ...pairsAcrossHosts(services).flatMap(([one, other]) =>
      sharingProblems(project.model, one, other),
    ),
  ];
}

export const whyOverlay = ({ key, hosts }: PlannedNetwork): string =>
  `networks.${key}: its services are on ${hosts.join(" and ")}, so it is an overlay`;

function overlayProblems(network: PlannedNetwork): string[] {
  const { declared } = network;
  const subject = whyOverlay(network);
  const { gateway, ipRange } = composeSubnetsOf(declared);
  const { driver, ipam } = declared;
  const [pool, secondPool] = activePoolsOf(declared);
  const given = {
    "driver_opts other than encrypted": Object.keys(declared.driver_opts ?? {}).some(
      (option) => option !== "encrypted",
    ),
    gateway,
    ip_range: ipRange,
    enable_ipv6: declared.enable_ipv6,
    driver: driver !== "bridge" && driver,
    "ipam.driver": ipam?.driver !== "default" && ipam?.driver,
    "ipam.options": ipam?.options,
    aux_addresses: pool?.aux_addresses,
    "a second subnet": !declared.enable_ipv6 && secondPool,
  };
  const problems = Object.entries(given)
    .filter(([, value]) => value)
    .map(([name]) => `${subject}, which does not support ${name}. Remove the key`);
  const labelProblem = labelLinesProblem(declared.labels ?? {});
  if (labelProblem !== undefined) problems.push(`${subject}: ${labelProblem}`);
  return problems;
}

/** Returns every pair of services that run on different hosts. Each pair is listed once. */
function pairsAcrossHosts(services: readonly PlannedService[]): [PlannedService, PlannedService][] {
  return services.flatMap((one, index) =>
    services
      .slice(index + 1)
      .filter((other) => one.site.host !== other.site.host)
      .map((other): [PlannedService, PlannedService] => [one, other]),
  );
}

/**
 * Returns an error message for each volume, writable folder or namespace that two services on
 * different hosts are meant to share. Each host would have a separate copy, so nothing would be
 * shared.
 */
function sharingProblems(
  model: ComposeModel,
  one: PlannedService,
  other: PlannedService,
): string[] {
  const first = one.declared;
  const second = other.declared;
  const shared: string[] = [];
  for (const [key, name] of namedVolumesOf(model, first)) {
    if (namedVolumesOf(model, second).has(key)) shared.push(`the volume ${name}`);
  }
  for (const key of NAMESPACE_KEYS) {
    if (joinedService(first[key]) === other.name || joinedService(second[key]) === one.name)
      shared.push(`a namespace (${key})`);
  }
  shared.push(
    ...sharedWritablePaths(one, other).map((path) => `the path ${path}, which is not :ro in both`),
  );
  return shared.map(
    (what) =>
      `placement: ${one.name} and ${other.name} share ${what}. Place both services on one host`,
  );
}

function sharedWritablePaths(one: PlannedService, other: PlannedService): string[] {
  const inProject = ({ binds }: PlannedService) =>
    binds.flatMap(({ projectPath: path, readOnly }) =>
      path === undefined ? [] : { path, readOnly },
    );
  const others = inProject(other);
  const isShared = (own: (typeof others)[number]) =>
    others.some(
      ({ path, readOnly }) => !(readOnly && own.readOnly) && pathsOverlap(path, own.path),
    );
  return inProject(one)
    .filter(isShared)
    .map(({ path }) => path);
}

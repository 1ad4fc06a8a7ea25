import { labelLinesProblem } from "../../internal/util/labelLines.ts";
import { joinedService, NAMESPACE_KEYS } from "../model/services.ts";
import { activePoolsOf, composeSubnetsOf } from "../model/subnets.ts";
import { holdsData, isPerHost, storesOverlap } from "./stores.ts";
import type { ComposePlan, PlannedNetwork, PlannedService, Store } from "./types.ts";

export function acrossHostsProblems({ services, networks }: ComposePlan): string[] {
  const overlays = networks.filter(({ driver }) => driver === "overlay");
  return [
    ...overlays.flatMap(overlayProblems),
    ...pairsAcrossHosts(services).flatMap(([one, other]) => sharingProblems(one, other)),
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
function sharingProblems(one: PlannedService, other: PlannedService): string[] {
  const shared = one.stores
    .filter((store) => other.stores.some((each) => isSameData(store, each)))
    .map(({ kind, value, source }) =>
      kind === "volume" ? `the volume ${value}` : `the path ${source}, which is not :ro in both`,
    );
  for (const { projectPath } of one.binds) {
    const isSocket = projectPath?.endsWith(".sock");
    if (isSocket && other.binds.some((bind) => bind.projectPath === projectPath))
      shared.push(`the socket ${projectPath}`);
  }
  for (const key of NAMESPACE_KEYS) {
    if (
      joinedService(one.declared[key]) === other.name ||
      joinedService(other.declared[key]) === one.name
    )
      shared.push(`a namespace (${key})`);
  }
  return [...new Set(shared)].map(
    (what) =>
      `placement: ${one.name} and ${other.name} share ${what}. ` +
      "Place both services on one host, or give each service its own",
  );
}

const isSameData = (one: Store, other: Store): boolean =>
  storesOverlap(one, other) && [one, other].some(holdsData) && ![one, other].some(isPerHost);

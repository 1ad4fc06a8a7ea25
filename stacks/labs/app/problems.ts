import { isWithin, pathInProject } from "../../../components/compose/mountedFiles.ts";
import { bindsOf, type Project } from "../../../components/compose/readProject.ts";
import {
  joinedService,
  NAMESPACE_KEYS,
  namedVolumesOf,
  runningServices,
} from "../../../components/compose/services.ts";
import { composeSubnetsOf } from "../../../components/compose/subnets.ts";
import { labelLinesProblem } from "../../../components/lib/util/labelLines.ts";
import { type AppSettings, hostOfService, type PlacedNetwork, placedNetworks } from "./networks.ts";

/**
 * Returns an error message for each reason why the Compose services cannot run on the hosts that
 * the settings assign to them. Each message starts with the key of the offending setting.
 */
export function servicePlacementProblems(
  project: Project,
  settings: AppSettings,
  hasSwarm: boolean,
): string[] {
  const known = Object.keys(project.model.services);
  const unknown = Object.keys(settings.placement).filter((service) => !known.includes(service));
  if (unknown.length > 0) {
    return unknown.map(
      (service) => `placement.${service}: no such service; expected one of ${known.join(", ")}`,
    );
  }
  const overlays = placedNetworks(project.model, settings).filter(
    ({ driver }) => driver === "overlay",
  );
  return [
    ...overlays.flatMap((network) => overlayProblems(network, hasSwarm)),
    ...pairsAcrossHosts(project, settings).flatMap(([one, other]) =>
      sharingProblems(project, one, other),
    ),
  ];
}

function overlayProblems({ key, declared, hosts }: PlacedNetwork, hasSwarm: boolean): string[] {
  const subject = `networks.${key}: its services are on ${hosts.join(" and ")}, so it is an overlay`;
  if (!hasSwarm)
    return [`${subject}. Add swarm to dockernet:labs, or place these services on one host`];
  const { gateway, ipRange, ipv6 } = composeSubnetsOf(declared);
  const given = {
    driver_opts: declared.driver_opts,
    gateway,
    ip_range: ipRange,
    enable_ipv6: ipv6,
  };
  const problems = Object.entries(given)
    .filter(([, value]) => value !== undefined)
    .map(([name]) => `${subject}, which does not support ${name}. Remove the key`);
  const labelProblem = labelLinesProblem(declared.labels ?? {});
  if (labelProblem !== undefined) problems.push(`${subject}: ${labelProblem}`);
  return problems;
}

/** Returns every pair of services that run on different hosts. Each pair is listed once. */
function pairsAcrossHosts({ model }: Project, settings: AppSettings): [string, string][] {
  const names = runningServices(model).map(([name]) => name);
  return names.flatMap((one, index) =>
    names
      .slice(index + 1)
      .filter((other) => hostOfService(settings, one) !== hostOfService(settings, other))
      .map((other): [string, string] => [one, other]),
  );
}

/**
 * Returns an error message for each volume, writable folder or namespace that two services on
 * different hosts are meant to share. Each host would have a separate copy, so nothing would be
 * shared.
 */
function sharingProblems(project: Project, one: string, other: string): string[] {
  const { model } = project;
  const first = model.services[one] ?? {};
  const second = model.services[other] ?? {};
  const shared: string[] = [];
  for (const [key, name] of namedVolumesOf(model, first)) {
    if (namedVolumesOf(model, second).has(key)) shared.push(`the volume ${name}`);
  }
  for (const key of NAMESPACE_KEYS) {
    if (joinedService(first[key]) === other || joinedService(second[key]) === one)
      shared.push(`a namespace (${key})`);
  }
  shared.push(
    ...sharedWritablePaths(project, one, other).map(
      (path) => `the path ${path}, which is not :ro in both`,
    ),
  );
  return shared.map(
    (what) => `placement: ${one} and ${other} share ${what}. Place both services on one host`,
  );
}

function sharedWritablePaths(project: Project, one: string, other: string): string[] {
  const inProject = (service: string) =>
    bindsOf(project, service).flatMap(({ source, readOnly }) => {
      const path = pathInProject(project, source);
      return path === undefined ? [] : { path, readOnly };
    });
  const others = inProject(other);
  const isShared = (own: (typeof others)[number]) =>
    others.some(
      ({ path, readOnly }) =>
        !(readOnly && own.readOnly) && (isWithin(path, own.path) || isWithin(own.path, path)),
    );
  return inProject(one)
    .filter(isShared)
    .map(({ path }) => path);
}

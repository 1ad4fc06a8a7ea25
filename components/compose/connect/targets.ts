import { parseMachineId } from "../../internal/util/identity.ts";
import type { History } from "../plan/history.ts";
import { hostSuffix } from "../plan/resourceNames.ts";
import type { ComposePlan } from "../plan/types.ts";
import { hasMark } from "../read/variables/marks.ts";
import { imageSourcesOf } from "../review/images/sources.ts";
import { containersByMachine } from "./formerMachines.ts";

// A pattern such as `*-prod-*` would also match the resources of a host `prod-db`, so each pattern
// has a resource's whole name.

interface Project {
  readonly plan: ComposePlan;
  readonly history: History;
  readonly copiesImages?: boolean | undefined;
}

/** Returns URN patterns for a project's record, and for its resources on some hosts. */
export function targetsOn(name: string, hosts: readonly string[], project: Project): string[] {
  const names = ["record", ...hosts.flatMap((host) => resourcesOn(host, project))];
  const patterns = [...new Set(names)].map((resource) => `**::${name}-${resource}`);
  return project.copiesImages ? [...patterns, `**ServiceImage**::${name}-**`] : patterns;
}

function resourcesOn(host: string, project: Project): string[] {
  const { plan, copiesImages } = project;
  const bridges = plan.networks.filter(
    ({ driver, hosts }) => driver === "bridge" && hosts[0] === host,
  );
  return [
    host,
    `**@${host}`,
    ...bridges.map(({ resource }) => resource),
    ...volumesOn(host, plan),
    ...imagesOn(host, plan).flatMap(({ image, step }) => [
      image,
      `${image}-${copiesImages ? "sent" : step}`,
    ]),
    ...containersOn(host, project).flatMap((container) => [container, `${container}-*`]),
  ];
}

/** Includes the containers that the update deletes, which may hold a name or a port. */
function containersOn(host: string, { plan, history }: Project): string[] {
  const planned = plan.services
    .filter(({ site }) => site.host === host)
    .flatMap(({ containers }) => containers.map(({ resource }) => resource));
  const recorded = [...containersByMachine(history)]
    .filter(([machine]) => parseMachineId(machine).host === host)
    .flatMap(([, resources]) => resources);
  return [...planned, ...recorded];
}

function imagesOn(host: string, { project, services }: ComposePlan) {
  return services
    .filter(({ site, declared }) => site.host === host && !hasMark(declared.image))
    .flatMap(({ name, declared }) => {
      const { pulled, built } = imageSourcesOf(project.model, name, declared);
      return [
        ...(pulled ? [{ image: pulled.name + hostSuffix(host), step: "pull" }] : []),
        ...(built ? [{ image: built.name + hostSuffix(host), step: "trial" }] : []),
      ];
    });
}

/** Only a volume with settings of its own is a resource. */
const volumesOn = (host: string, { project }: ComposePlan): string[] =>
  Object.entries(project.model.volumes ?? {})
    .filter(([, { driver, driver_opts: options, labels }]) => driver || options || labels)
    .map(([key, { name = key }]) => name + hostSuffix(host));

import type { AnonymousVolume } from "../../internal/state/records/container.ts";
import type { ComposeModel } from "../model/types.ts";
import { firstContainerOf, type History, serviceOf } from "../plan/history.ts";
import { volumeNamesOf } from "../plan/stores.ts";
import type { ComposePlan } from "../plan/types.ts";
import type { RuleInput } from "./types.ts";

// A volume outlives its container. Only the container's resource knows the names of its anonymous
// volumes, so the user must learn these names before the resource is deleted.

/** Returns the edits that mount anonymous volumes by name, unless the file names them already. */
export function namingAdvice(
  model: ComposeModel,
  service: string,
  volumes: readonly Pick<AnonymousVolume, "source" | "target">[],
): string[] {
  const named = Object.values(model.volumes ?? {}).map(({ name }) => name);
  return volumes
    .filter(({ source }) => !named.includes(source))
    .map(({ source, target }) => {
      const key = `kept-${source.slice(0, 8)}`;
      return (
        `add ${JSON.stringify(`${key}:${target}`)} to services.${service}.volumes, ` +
        `and ${key}: {external: true, name: "${source}"} to volumes`
      );
    });
}

/** Returns the lines that tell the user to remove a service's containers for one update. */
export function scaleToZeroAdvice({ plan, history }: RuleInput, service: string): string[] {
  const volumes = firstContainerOf(history, service)?.anonymousVolumes ?? [];
  // A renamed service comes back under a name that only the user knows.
  const successor = Object.hasOwn(plan.project.model.services, service) ? service : "NEW-NAME";
  return [
    `services.${service}: set scale: 0, in place of any deploy.replicas`,
    ...namingAdvice(plan.project.model, successor, volumes).map(
      (advice) => `  to keep its anonymous volume, in the second update ${advice}`,
    ),
  ];
}

/** Returns a warning for each volume that a departing service or replica leaves behind. */
export function leftVolumeWarnings({ project, services }: ComposePlan, history: History): string[] {
  const { model } = project;
  const staying = services.flatMap(({ containers }) => containers.map(({ resource }) => resource));
  const mounted = services.flatMap(volumeNamesOf);
  const warnings = new Set<string>();
  for (const [resource, { anonymousVolumes }] of history.containers) {
    if (staying.includes(resource)) continue;
    // After a failed update, the record no longer has the service.
    const service = serviceOf(history.record, resource) ?? resource.replace(/-\d+(-.*)?$/, "");
    for (const advice of namingAdvice(model, service, anonymousVolumes)) {
      warnings.add(
        `services.${service}: removing ${resource} leaves an anonymous volume on the engine, ` +
          `and a later container starts with an empty volume. To mount the data again, ${advice}`,
      );
    }
    for (const volume of history.record?.services[service]?.volumes ?? []) {
      if (mounted.includes(volume)) continue;
      warnings.add(
        `services.${service}: the service leaves the volume ${volume} on the engine. ` +
          "A service that mounts a volume of that name gets the data again",
      );
    }
  }
  return [...warnings];
}

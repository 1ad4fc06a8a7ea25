import { firstContainerOf, type History } from "../plan/history.ts";
import { type RecordedService, recordOf } from "../plan/record.ts";
import type { ComposePlan } from "../plan/types.ts";

/**
 * Returns a problem if the project gets a new name that `projectName` did not ask for, and for each
 * service that moves to another machine without its data. These checks need no engine.
 */
export function renameAndMoveProblems(plan: ComposePlan, history: History): string[] {
  if (!history.record) return [];
  const { projectName, services } = recordOf(plan);
  const formerName = history.record.projectName;
  if (formerName !== projectName && !plan.project.isNamed) {
    return [
      `the project's name would change from ${formerName} to ${projectName}, ` +
        "and its services would start with new, empty volumes. " +
        `Set projectName to ${formerName} to keep the data, or to ${projectName} to start anew`,
    ];
  }
  return Object.entries(services).flatMap(([name, service]) =>
    moveProblems(name, service, history),
  );
}

function moveProblems(name: string, service: RecordedService, history: History): string[] {
  const elsewhere = Object.entries(history.record?.services ?? {}).filter(
    ([, { machine }]) => machine !== service.machine,
  );
  for (const [formerName, former] of elsewhere) {
    const data = former.volumes
      .filter((volume) => service.volumes.includes(volume))
      .map((volume) => `the volume ${volume}`);
    if (formerName === name) {
      const paths = former.writablePaths.filter((path) => service.writablePaths.includes(path));
      data.push(...paths.map((path) => `the writable mount ${path}`));
      if (firstContainerOf(history, name)?.anonymousVolumes.length)
        data.push("an anonymous volume");
    }
    if (data.length === 0) continue;
    const from = former.machine ?? "this host";
    const to = service.machine ?? "this host";
    return [
      `services.${name}: would move from ${from} to ${to} without its data: ` +
        `${data.join(", ")}. Keep the service on its host, ` +
        "mark a mount that has no data with :ro, " +
        "or move the data as in docs/guides/from-compose.md#moving-a-service-with-data",
    ];
  }
  return [];
}

import { manualPage } from "../../internal/util/manualPage.ts";
import { firstContainerOf, type History } from "../plan/history.ts";
import type { ComposePlan, Site } from "../plan/types.ts";

// Needed by: Compose projects that 1.1.0 has deployed to a remote host.

/**
 * Returns a problem if the update deletes or replaces the step that copies a host's files, while
 * the state still has that step's script from 1.1.0. That script's `down` deletes unchanged copies
 * and empty folders from writable mounts.
 */
export function oldCleanUpProblems(
  { project, hostFolder, sites }: ComposePlan,
  siteOf: (service: string) => Site,
  history: History,
): string[] {
  const { record } = history;
  if (!record?.hasUnsafeCleanUp) return [];
  const managedFolder = `/dockernet/compose/${record.projectName}/files`;
  const isRenamed = project.isNamed && project.model.name !== record.projectName;
  return Object.entries(record.services).flatMap(([name, { machine, writablePaths }]) => {
    const site = sites.find((each) => each.machine === machine);
    if (site?.copies && hostFolder === undefined && !isRenamed) return [];
    // A host that the project leaves altogether may be gone, and then no update can run there.
    if (!site && siteOf(name).machine !== machine) return [];
    const data = firstContainerOf(history, name)?.binds.find(
      ({ hostPath = "", containerPath = "" }) =>
        hostPath.includes(managedFolder) && writablePaths.includes(containerPath),
    );
    if (!data) return [];
    return (
      `services.${name}: this change could delete data in ${data.hostPath}, ` +
      "which the state does not protect yet. " +
      "Run pulumi up once without this change, then apply the change " +
      `(${manualPage("docs/guides/upgrading-old-releases.md")})`
    );
  });
}

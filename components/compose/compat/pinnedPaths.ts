import { folderAbove } from "../model/paths.ts";
import { firstContainerOf, type History } from "../plan/history.ts";
import type { ComposePlan, Site } from "../plan/types.ts";
import type { Project } from "../read/readProject.ts";

// Needed by: Compose projects that 1.1.0 has deployed to a remote host.

/**
 * Returns the host paths that mounts of `../PATH` and `~/PATH` must keep. 1.1.0 resolved such a
 * source on the workstation, so a remote host has the service's data at that workstation's path.
 */
export function pinnedPathsOf(
  { binds }: Project,
  siteOf: (service: string) => Site,
  history: History,
): ComposePlan["pinnedPaths"] {
  if (history.record?.pinnedPaths) return history.record.pinnedPaths;
  const pinned: Record<string, string> = {};
  for (const [service, wanted] of binds) {
    if (siteOf(service).access === "local") continue;
    for (const { hostPath, containerPath } of firstContainerOf(history, service)?.binds ?? []) {
      const { outsidePath } = wanted.find(({ target }) => target === containerPath) ?? {};
      if (hostPath && outsidePath && folderAbove(hostPath, outsidePath))
        pinned[outsidePath] = hostPath;
    }
  }
  return pinned;
}

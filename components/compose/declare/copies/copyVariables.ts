import type { ComposePlan, PlannedCopies } from "../../plan/types.ts";

const PRIVATE_MODES = { "644": "600", "755": "700" } as const;

/** Returns the variables of manifest.sh, which describe the copies that a host should have. */
export function copyVariables(
  { project, hostFolder = "" }: ComposePlan,
  { mounts = [], hostData = [], files = [], emptyFolders = [] }: Partial<PlannedCopies> = {},
): Record<string, string> {
  const mountLines = mounts.map(
    ({ service, path, readOnly }) => `${readOnly ? "ro" : "rw"} ${service} ${path}`,
  );
  const fileLines = files.map(
    ({ sha256, mode, isPrivate, path }) =>
      `${sha256} ${isPrivate ? PRIVATE_MODES[mode] : mode} ${path}`,
  );
  return {
    PROJECT: project.model.name,
    FOLDER: hostFolder,
    MOUNTS: mountLines.sort().join("\n"),
    HOST_DATA: hostData.join("\n"),
    FILES: fileLines.join("\n"),
    EMPTY_FOLDERS: emptyFolders.join("\n"),
  };
}

import { readFileSync, statSync } from "node:fs";

/**
 * Reads a file that a user names, such as a key. Refuses a pipe or a device, which may have no end,
 * and a large file.
 */
export function readUserFile(path: string, mostKiB = 1024): Buffer {
  const problem = fileProblem(path, mostKiB);
  if (problem !== undefined) throw new Error(problem);
  return readFileSync(path);
}

/** Why a file would take long to read, or never end; undefined if it is fine. */
export function fileProblem(path: string, mostKiB: number): string | undefined {
  const stats = statSync(path);
  if (!stats.isFile()) return `${path} is not a regular file`;
  return stats.size > mostKiB * 1024
    ? `${path} has ${stats.size} bytes; expected at most ${mostKiB} KiB`
    : undefined;
}

/** Whether there is a regular file at a path. */
export const isRegular = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

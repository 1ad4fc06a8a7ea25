import { readFileSync, statSync } from "node:fs";

/**
 * Reads a file that the user has named, such as a private key. Throws for a file that is too large,
 * and for a pipe or device, because reading a pipe or device may never end.
 */
export function readUserFile(path: string, mostKiB = 1024): Buffer {
  const problem = fileProblem(path, mostKiB);
  if (problem !== undefined) throw new Error(problem);
  return readFileSync(path);
}

/**
 * Returns an error message if a path is not a regular file or if the file exceeds the size limit.
 * Returns undefined if the file is safe to read.
 */
export function fileProblem(path: string, mostKiB: number): string | undefined {
  const stats = statSync(path);
  if (!stats.isFile()) return `${path} is not a regular file`;
  if (stats.size > mostKiB * 1024)
    return `${path} has ${stats.size} bytes; expected at most ${mostKiB} KiB`;
  return undefined;
}

/** True if a regular file exists at the path. */
export const isRegularFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

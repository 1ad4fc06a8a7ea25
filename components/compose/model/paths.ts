import { posix, relative, sep } from "node:path";

/** Returns `path` relative to `folder`, or undefined if `path` is outside of the folder. */
export function pathIn(folder: string, path: string): string | undefined {
  const parts = relative(folder, path).split(sep);
  if (parts[0] === "..") return undefined;
  return parts.join("/") || ".";
}

/** True if `path` is `folder` or lies below `folder`. Both are absolute, or both are relative. */
export const isWithin = (folder: string, path: string): boolean =>
  folder === "." || `${path}/`.startsWith(posix.join(folder, "/"));

export const pathsOverlap = (one: string, other: string): boolean =>
  isWithin(one, other) || isWithin(other, one);

/**
 * Returns the folder from which a relative path such as `data`, `../data` or `~/data` descends to
 * `absolute`. Returns undefined if `absolute` has another ending.
 */
export function folderAbove(absolute: string, relativePath: string): string | undefined {
  const ending = `/${relativePath}`.replace(/^(\/(\.\.?|~)(?=\/|$))+/, "");
  if (!absolute.endsWith(ending)) return undefined;
  return absolute.slice(0, absolute.length - ending.length) || "/";
}

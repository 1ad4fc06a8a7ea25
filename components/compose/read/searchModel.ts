/** Returns the paths of the keys, in the output of `compose config`, that contain `text`. */
export function pathsContaining(
  value: unknown,
  text: string,
  path: readonly string[] = [],
): string[] {
  if (typeof value === "string") return value.includes(text) ? [path.join(".")] : [];
  if (Array.isArray(value)) return value.flatMap((item) => pathsContaining(item, text, path));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    if (path.length === 0 && key.startsWith("x-")) return [];
    return key.includes(text) ? [path.join(".")] : pathsContaining(inner, text, [...path, key]);
  });
}

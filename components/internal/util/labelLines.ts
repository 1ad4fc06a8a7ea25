/** Formats labels as sorted `KEY=VALUE` lines, the format of `docker run --label-file`. */
export const labelLines = (labels: Readonly<Record<string, string>>): string =>
  Object.entries(labels)
    .map(([label, value]) => `${label}=${value}`)
    .sort()
    .join("\n");

/**
 * Returns an error message if a label contains whitespace, because scripts split the result of
 * `labelLines` at whitespace.
 */
export function labelLinesProblem(labels: Readonly<Record<string, string>>): string | undefined {
  const label = Object.entries(labels).find((each) => /\s/.test(each.join("")));
  return label && `expected a label without spaces, got ${JSON.stringify(label)}`;
}

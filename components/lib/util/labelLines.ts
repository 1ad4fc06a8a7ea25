/** Labels in the form of `docker run --label-file`, sorted. */
export const labelLines = (labels: Readonly<Record<string, string>>): string =>
  Object.entries(labels)
    .map(([label, value]) => `${label}=${value}`)
    .sort()
    .join("\n");

/** Scripts split `labelLines` into words. */
export function labelLinesProblem(labels: Readonly<Record<string, string>>): string | undefined {
  const label = Object.entries(labels).find((each) => /\s/.test(each.join("")));
  return label && `expected a label without spaces, got ${JSON.stringify(label)}`;
}

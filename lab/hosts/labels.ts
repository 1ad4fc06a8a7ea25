interface Labelled {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

export const hasAllLabels = (object: Labelled, labels: Readonly<Record<string, string>>): boolean =>
  Object.entries(labels).every(([key, value]) => object.labels[key] === value);

/** Returns the Docker objects that have all of the given labels, sorted by name. */
export const filterByLabels = <T extends Labelled>(
  objects: ReadonlyMap<string, T>,
  labels: Readonly<Record<string, string>>,
): T[] =>
  [...objects.values()]
    .filter((object) => hasAllLabels(object, labels))
    .sort((a, b) => (a.name < b.name ? -1 : 1));

export const labelFilters = (labels: Labelled["labels"]): string[] =>
  Object.entries(labels).flatMap(([key, value]) => ["--filter", `label=${key}=${value}`]);

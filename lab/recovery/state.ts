import { revealed, type StoredResource } from "../../components/internal/index.ts";

export const CONTAINER = "docker:index/container:Container";
export const NETWORK = "docker:index/network:Network";

export const referenceTo = ({ urn, id }: StoredResource): string => `${urn}::${id}`;

export function labelsOf(resource: StoredResource): Record<string, string> {
  const labels = (revealed(resource.inputs?.labels) ?? []) as { label: string; value: string }[];
  return Object.fromEntries(labels.map(({ label, value }) => [label, value]));
}

/** Removes resources and the edges to them. Unlike `pulumi state delete`, keeps their dependents. */
export function without(
  resources: readonly StoredResource[],
  removed: readonly StoredResource[],
): StoredResource[] {
  // An unfinished replacement leaves two resources with one URN, and an edge must point backwards.
  const earlier = new Set<string>();
  const holds = (urn: string | undefined): boolean =>
    !removed.some((each) => each.urn === urn) || earlier.has(urn ?? "");
  const nearestKept = (urn: string | undefined): string | undefined =>
    holds(urn) ? urn : nearestKept(removed.find((each) => each.urn === urn)?.parent);

  const kept: StoredResource[] = [];
  for (const resource of resources.filter((each) => !removed.includes(each))) {
    kept.push({ ...keepingEdges(resource, holds), parent: nearestKept(resource.parent) });
    earlier.add(resource.urn);
  }
  return kept;
}

/** Returns a resource with only the edges to those URNs for which `holds` is true. */
export function keepingEdges(
  resource: StoredResource,
  holds: (urn: string | undefined) => boolean,
): StoredResource {
  const { dependencies, propertyDependencies, deletedWith, replaceWith } = resource;
  const byProperty = Object.entries(propertyDependencies ?? {}).map(([key, urns]) => [
    key,
    urns?.filter(holds) ?? null,
  ]);
  return {
    ...resource,
    dependencies: dependencies?.filter(holds),
    propertyDependencies: propertyDependencies && Object.fromEntries(byProperty),
    deletedWith: holds(deletedWith) ? deletedWith : undefined,
    replaceWith: replaceWith?.filter(holds),
  };
}

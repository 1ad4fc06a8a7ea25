import { revealed } from "./secrets.ts";

type Values = Readonly<Record<string, unknown>>;

/** A resource of `pulumi stack export`. Edits keep the fields that this type does not name. */
export interface StateResource {
  readonly urn: string;
  readonly type: string;
  readonly id?: string;
  /** True for a replaced resource that Pulumi has yet to delete. */
  readonly delete?: boolean;
  /** True for a resource that Pulumi has deleted, and has yet to create again. */
  readonly pendingReplacement?: boolean;
  readonly additionalSecretOutputs?: readonly string[];
  readonly protect?: boolean;
  readonly parent?: string | undefined;
  /** `URN::ID` */
  readonly provider?: string;
  readonly inputs?: Values | undefined;
  readonly outputs?: Values | undefined;
  readonly dependencies?: readonly string[] | undefined;
  readonly propertyDependencies?: Readonly<Record<string, readonly string[] | null>> | undefined;
  readonly deletedWith?: string | undefined;
  readonly replaceWith?: readonly string[] | undefined;
}

export interface PendingOperation {
  /** Such as `creating`. */
  readonly type: string;
  readonly resource: StateResource;
}

export interface ExportedState<Resource = StateResource> {
  readonly deployment?: {
    readonly resources?: readonly Resource[] | null;
    readonly pending_operations?: readonly PendingOperation[] | null;
  } | null;
}

export const CONTAINER = "docker:index/container:Container";
export const NETWORK = "docker:index/network:Network";

export const referenceTo = ({ urn, id }: StateResource): string => `${urn}::${id}`;

/** Returns a copy to read from. An import of the copy would store the secrets in plain text. */
export const inPlain = (resource: StateResource): StateResource =>
  revealed({ ...resource, outputs: { ...resource.inputs, ...resource.outputs } }) as StateResource;

export function labelsOf(resource: StateResource): Record<string, string> {
  const labels = (revealed(resource.inputs?.labels) ?? []) as { label: string; value: string }[];
  return Object.fromEntries(labels.map(({ label, value }) => [label, value]));
}

/** Removes resources and the edges to them. Unlike `pulumi state delete`, keeps their dependents. */
export function without(
  resources: readonly StateResource[],
  removed: readonly StateResource[],
): StateResource[] {
  // An unfinished replacement leaves two resources with one URN, and an edge must point backwards.
  const earlier = new Set<string>();
  const holds = (urn: string | undefined): boolean =>
    !removed.some((each) => each.urn === urn) || earlier.has(urn ?? "");
  const nearestKept = (urn: string | undefined): string | undefined =>
    holds(urn) ? urn : nearestKept(removed.find((each) => each.urn === urn)?.parent);

  const kept: StateResource[] = [];
  for (const resource of resources.filter((each) => !removed.includes(each))) {
    kept.push({ ...keepingEdges(resource, holds), parent: nearestKept(resource.parent) });
    earlier.add(resource.urn);
  }
  return kept;
}

/** Returns a resource with only the edges to those URNs for which `holds` is true. */
export function keepingEdges(
  resource: StateResource,
  holds: (urn: string | undefined) => boolean,
): StateResource {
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

import { nameOf, type StoredResource } from "../../../components/internal/index.ts";
import { LAB_TYPE } from "../../../stacks/labs/index.ts";

/**
 * Returns the resources that belong to the given labs: all descendants of the labs' components,
 * plus shared resources, such as practice nodes, that no other lab depends on.
 */
export function ownedBy(
  labs: readonly string[],
  resources: readonly StoredResource[],
): StoredResource[] {
  const known = new Map(resources.map((each) => [each.urn, each]));
  /** Returns the resource's ancestor directly below the stack, which may be the resource itself. */
  const topOf = (resource: StoredResource): StoredResource => {
    const parent = known.get(resource.parent ?? "");
    return parent?.parent === undefined ? resource : topOf(parent);
  };
  const isLab = (resource: StoredResource) => resource.type === LAB_TYPE;
  const neededBy = (picks: (lab: string) => boolean): ReadonlySet<StoredResource> => {
    const roots = resources.filter((each) => isLab(topOf(each)) && picks(nameOf(topOf(each))));
    return new Set(closure(roots, known).map(topOf));
  };
  const neededBySelected = neededBy((lab) => labs.includes(lab));
  const neededByOthers = neededBy((lab) => !labs.includes(lab));
  // One lab can depend on another, such as the overlay lab on the same host. Unlike a shared
  // resource, a lab is included in the result only if the caller named it in `labs`, never because
  // a named lab depends on it.
  const isOwned = (top: StoredResource) =>
    isLab(top) ? labs.includes(nameOf(top)) : neededBySelected.has(top) && !neededByOthers.has(top);
  return resources.filter((each) => isOwned(topOf(each)));
}

/** Returns the `roots` resources with all their direct and indirect dependencies and providers. */
function closure(
  roots: readonly StoredResource[],
  known: ReadonlyMap<string, StoredResource>,
): StoredResource[] {
  const found = new Set(roots);
  // Iterating over a Set also visits elements added during the loop, so no separate queue is
  // needed.
  for (const { dependencies = [], provider } of found) {
    const urns = [...dependencies];
    if (provider !== undefined) urns.push(provider.replace(/::[^:]*$/, ""));
    for (const urn of urns) {
      const each = known.get(urn);
      if (each) found.add(each);
    }
  }
  return [...found];
}

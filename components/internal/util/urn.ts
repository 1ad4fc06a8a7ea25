/** Returns the resource name in a URN. The name may itself contain `::`. */
export const nameIn = (urn: string): string => urn.split("::").slice(3).join("::");

/** Returns the types of a resource's parents, followed by the resource's own type. */
export const typesIn = (urn: string): string[] => urn.split("::")[2]?.split("$") ?? [];

/** Returns the resource type in a URN, without the types of the resource's parents. */
export const typeIn = (urn: string): string => typesIn(urn).at(-1) ?? "";

/** Builds the URN of a child resource from its parent's URN. */
export const childUrn = (parent: string, type: string, name: string): string =>
  `${parent.split("::").slice(0, 3).join("::")}$${type}::${name}`;

/**
 * Returns the URN of a resource's parent, assuming that the parent has the same name as the child.
 */
export const parentUrn = (urn: string): string => urn.replace(`$${typeIn(urn)}::`, "::");

/** Returns the URNs that a child has had under the former URNs of its parent, as Pulumi derives them. */
export function inheritedUrns(own: readonly string[], parents: readonly string[]): string[] {
  const [parent = "", ...formerParents] = parents;
  const parentName = nameIn(parent);
  return formerParents.flatMap((former) =>
    own.map((urn) => {
      const name = nameIn(urn);
      const formerName = name.startsWith(parentName)
        ? nameIn(former) + name.slice(parentName.length)
        : name;
      return childUrn(former, typeIn(urn), formerName);
    }),
  );
}

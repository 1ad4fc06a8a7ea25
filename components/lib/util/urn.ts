/** The name of a resource, which may itself contain `::`. */
export const nameIn = (urn: string): string => urn.split("::").slice(3).join("::");

/** The type of a resource, without those of its parents. */
export const typeIn = (urn: string): string => urn.split("::")[2]?.split("$").at(-1) ?? "";

/** The URN of a resource's child. */
export const childUrn = (parent: string, type: string, name: string): string =>
  `${parent.split("::").slice(0, 3).join("::")}$${type}::${name}`;

/** The URN of a resource's parent, if both have the same name. */
export const parentUrn = (urn: string): string => urn.replace(`$${typeIn(urn)}::`, "::");

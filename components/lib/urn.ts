/** The name of a resource, which may itself contain `::`. */
export const nameIn = (urn: string): string => urn.split("::").slice(3).join("::");

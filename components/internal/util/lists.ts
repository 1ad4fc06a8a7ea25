export const firstDuplicate = (values: readonly string[]): string | undefined =>
  values.find((value, index) => values.indexOf(value) < index);

/**
 * Returns a copy of a list, or undefined if the list is empty. The Docker provider would report an
 * empty list as a change.
 */
export const nonEmptyOrUndefined = <T>(list: readonly T[] = []): T[] | undefined =>
  list.length === 0 ? undefined : [...list];

/** Formats a count with its noun in singular or plural: `1 failure`, `2 failures`. */
export const counted = (number: number, noun: string): string =>
  `${number} ${noun}${number === 1 ? "" : "s"}`;

/** Joins the distinct texts with commas. Beyond `limit`, shows only a count and the last text. */
export function abridged(texts: readonly string[], limit = 10): string {
  const distinct = [...new Set(texts)];
  if (distinct.length <= limit) return distinct.join(", ");
  const first = distinct.slice(0, limit - 1).join(", ");
  return `${first}, and ${distinct.length - limit + 1} more up to ${distinct.at(-1)}`;
}

/** The first value that a list has twice. */
export const repeated = (values: readonly string[]): string | undefined =>
  values.find((value, index) => values.indexOf(value) < index);

/** A list; undefined without entries, since the provider takes an empty one for a change. */
export const listed = <T>(list: readonly T[] = []): T[] | undefined =>
  list.length === 0 ? undefined : [...list];

/** A number and its noun: `1 failure`, `2 failures`. */
export const counted = (number: number, noun: string): string =>
  `${number} ${noun}${number === 1 ? "" : "s"}`;

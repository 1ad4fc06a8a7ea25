/**
 * Returns true if `found`, a value that the Docker provider recorded, contains everything in the
 * input `wanted`. `found` may contain more, because the provider and the engine add defaults. The
 * order of lists is ignored.
 */
export function covers(found: unknown, wanted: unknown): boolean {
  if (wanted === undefined) return true;
  if (Array.isArray(wanted)) {
    const all: readonly unknown[] = Array.isArray(found) ? found : [];
    return wanted.every((item) => all.some((each) => covers(each, item)));
  }
  if (typeof wanted === "object" && wanted !== null) {
    const fields = (found ?? {}) as Readonly<Record<string, unknown>>;
    return Object.entries(wanted).every(([key, value]) => covers(fields[key], value));
  }
  // The Docker provider omits empty values, so treat all empty values as equal.
  return found === wanted || (!found && !wanted);
}

/** Returns true if two lists have the same items in any order. A missing list counts as empty. */
export const sameItems = (a: unknown, b: unknown): boolean =>
  covers(a ?? [], b ?? []) && covers(b ?? [], a ?? []);

/** Returns true if an input is empty, so that the Docker provider treats it as not set. */
export const isEmpty = (value: unknown): boolean =>
  !value || (typeof value === "object" && Object.keys(value).length === 0);

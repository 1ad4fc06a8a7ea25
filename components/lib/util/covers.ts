/**
 * Whether what the provider has recorded includes all of an input. It may have more, since the
 * provider and the engine add defaults, and lists may have another order.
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
  // The provider leaves out empty values.
  return found === wanted || (!found && !wanted);
}

/** Whether two lists cover each other. A missing list counts as empty. */
export const sameItems = (a: unknown, b: unknown): boolean =>
  covers(a ?? [], b ?? []) && covers(b ?? [], a ?? []);

/** Whether the provider takes an input for not set. */
export const isEmpty = (value: unknown): boolean =>
  !value || (typeof value === "object" && Object.keys(value).length === 0);

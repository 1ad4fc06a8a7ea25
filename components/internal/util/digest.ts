import { createHash } from "node:crypto";

/** The label in which a `Container` keeps the digests of its inputs. */
export const DIGESTS_LABEL = "dockernet.digests";

/**
 * Returns a short hash of a JSON value. The hash ignores the order of object keys and of list
 * items, except in the fields named in `ordered`.
 */
export const digest = (value: unknown, ordered: readonly string[] = []): string =>
  createHash("sha256").update(canonical(value, ordered)).digest("hex").slice(0, 10);

function canonical(value: unknown, ordered: readonly string[]): string {
  if (Array.isArray(value)) return `[${value.map((item) => canonical(item, ordered)).sort()}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .map(([key, field]) => {
      const text = ordered.includes(key) ? JSON.stringify(field) : canonical(field, ordered);
      return `${JSON.stringify(key)}:${text}`;
    });
  return `{${fields.sort()}}`;
}

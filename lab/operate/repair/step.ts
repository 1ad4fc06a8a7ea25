import type { Finding } from "../../hosts/finding.ts";

/** A step of a plan: a problem whose `fix` says what its `repair` does. */
export const step = (problem: Omit<Finding, "level"> & { readonly fix: string }): Finding => ({
  ...problem,
  level: "problem",
});

/** The step that repairs all that was found; none if that is nothing. */
export const stepFor = (
  found: readonly unknown[],
  problem: Parameters<typeof step>[0],
): Finding[] => (found.length === 0 ? [] : [step(problem)]);

/** The same for hosts or objects, by their names. */
export const stepOn = (names: readonly string[], problem: Parameters<typeof step>[0]): Finding[] =>
  stepFor(names, { ...problem, on: names.join(", ") });

/** A step without a repair of its own, because every plan ends with an update. */
export const byUpdate = (id: string, what: string, found: readonly string[]): Finding[] =>
  stepFor(found, {
    id,
    what: `${what}: ${found.join("; ")}`,
    fix: "the update below repairs that",
  });

import type { Finding } from "../../components/internal/index.ts";

/**
 * Builds a step of a repair plan. A step is a finding whose `repair` function performs the repair,
 * and whose `fix` text describes the repair to the user.
 */
export const step = (problem: Omit<Finding, "level"> & { readonly fix: string }): Finding => ({
  ...problem,
  level: "problem",
});

/**
 * Returns a list with one repair step for `problem`, or an empty list if `found`, the items that
 * have the problem, is empty.
 */
export const stepFor = (
  found: readonly unknown[],
  problem: Parameters<typeof step>[0],
): Finding[] => (found.length === 0 ? [] : [step(problem)]);

/** Returns one repair step for the named hosts or objects, or no step if `names` is empty. */
export const stepOn = (names: readonly string[], problem: Parameters<typeof step>[0]): Finding[] =>
  stepFor(names, { ...problem, on: names.join(", ") });

/**
 * Returns a step that only lists problems and has no `repair` function, because the `pulumi up` at
 * the end of every plan repairs the problems. Returns no step if `found` is empty.
 */
export const stepRepairedByUpdate = (
  id: string,
  what: string,
  found: readonly string[],
): Finding[] =>
  stepFor(found, {
    id,
    what: `${what}: ${found.join("; ")}`,
    fix: "the update below repairs that",
  });

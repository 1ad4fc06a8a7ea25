/** Checks or test files that may run at the same time. */
export interface Phase {
  /** Matches their names. */
  readonly has: RegExp;
  /**
   * `checks` run one by one, `unit` in a process per lane, `lanes` with an engine per lane, `alone`
   * one by one.
   */
  readonly runs: "checks" | "unit" | "lanes" | "alone";
  /** It needs neither an engine nor Pulumi, and so does not wait for the set-up. */
  readonly isStatic?: true;
  /** It fails within minutes, and that ends the run. */
  readonly isQuick?: true;
}

/** In the order of a run. A name belongs to the last phase that matches it. */
const PHASES: readonly Phase[] = [
  { has: /^(lint|types)$/, runs: "checks", isStatic: true, isQuick: true },
  { has: /^test\/unit\//, runs: "unit", isQuick: true },
  { has: /^providers$/, runs: "checks" },
  { has: /^(?!test\/unit\/).*\.test\.ts$/, runs: "lanes" },
  // Other suites compile Go, beside which the members of a large cluster miss their heartbeats.
  { has: /^test\/release\/faults\/(?!history)/, runs: "lanes" },
  // Without KVM their machines need all processors.
  { has: /^test\/release\/vms\//, runs: "alone" },
];

/** The phases that have any of these checks and files, each with its own. */
export const phasesOf = (
  names: readonly string[],
): (Phase & { readonly names: readonly string[] })[] =>
  PHASES.map((phase) => ({
    ...phase,
    names: names.filter((name) => PHASES.findLast(({ has }) => has.test(name)) === phase),
  })).filter((phase) => phase.names.length > 0);

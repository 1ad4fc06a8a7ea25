/**
 * A group of test files or tool stages that run together. A run finishes one phase before it starts
 * the next.
 */
export interface Phase {
  readonly title: string;
  /** Matches the names of the test files or tool stages that belong to the phase. */
  readonly has: RegExp;
  /**
   * How the phase runs:
   * - `checks`: tool stages such as lint, in parallel
   * - `unit`: test files in parallel, with one process per lane
   * - `lanes`: test files in parallel, with one Docker engine per lane
   * - `alone`: test files in sequence, on this machine's engine
   */
  readonly runs: "checks" | "unit" | "lanes" | "alone";
  /**
   * True if the phase needs neither Docker nor Pulumi, and so can run before the toolchain is set
   * up.
   */
  readonly isStatic?: true;
  /** True if the phase takes only minutes. A failure in such a phase skips all later phases. */
  readonly isQuick?: true;
}

/**
 * The phases in the order in which they run. A test file or stage belongs to the last phase that
 * matches its name.
 */
const PHASES: readonly Phase[] = [
  { title: "static checks", has: /^(lint|types)$/, runs: "checks", isStatic: true, isQuick: true },
  { title: "unit tests", has: /^test\/unit\//, runs: "unit", isQuick: true },
  { title: "providers", has: /^providers$/, runs: "checks" },
  { title: "engine tests", has: /^(?!test\/unit\/).*\.test\.ts$/, runs: "lanes" },
  // Run the fault tests in a separate phase. Other suites compile Go, and under that load the
  // members of a large cluster miss their heartbeats.
  { title: "fault tests", has: /^test\/release\/faults\/(?!history)/, runs: "lanes" },
  // The fresh machine starts lanes of its own. Beside other suites, its probes run out of time.
  { title: "fresh machine", has: /^test\/release\/fresh\//, runs: "lanes" },
  // Run the VM tests one at a time, because without KVM the virtual machines need all CPUs.
  { title: "virtual machines", has: /^test\/release\/vms\//, runs: "alone" },
];

/** Groups test files and tool stages by phase, and returns only the phases that are not empty. */
export const phasesOf = (
  names: readonly string[],
): (Phase & { readonly names: readonly string[] })[] =>
  PHASES.map((phase) => ({
    ...phase,
    names: names.filter((name) => PHASES.findLast(({ has }) => has.test(name)) === phase),
  })).filter((phase) => phase.names.length > 0);

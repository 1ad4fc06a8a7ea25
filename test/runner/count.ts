/** A failed test or check, and its message. */
export interface Failure {
  readonly title: string;
  readonly reason: string;
}

/** Number of passed tests, and the failed ones. */
export interface Count {
  readonly passed: number;
  readonly failures: readonly Failure[];
}

/** Result of a check or a test file. */
export interface Result extends Count {
  readonly name: string;
  readonly seconds: number;
}

export const sum = (counts: readonly Count[]): Count => ({
  passed: counts.reduce((total, { passed }) => total + passed, 0),
  failures: counts.flatMap(({ failures }) => failures),
});

export const show = ({ passed, failures }: Count): string => `${passed} passed, ${failures.length} failed`;

/** Measures the time of a check or a suite that has just begun. */
export async function timed(name: string, work: Promise<Count>): Promise<Result> {
  const began = performance.now();
  const count = await work;
  return { name, seconds: (performance.now() - began) / 1000, ...count };
}

/** Lines of each end of a reason: an assertion says it first, Pulumi last. The full reason is printed above. */
const LINES = 25;
const ends = (lines: readonly string[]): readonly string[] =>
  lines.length > 2 * LINES ? [...lines.slice(0, LINES), "…", ...lines.slice(-LINES)] : lines;

/** Summary of a run: times, slowest first, failures with reasons, and the count. */
export function summary(results: readonly Result[]): string {
  const times = results
    .toSorted((a, b) => b.seconds - a.seconds)
    .map(({ name, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${name}`);
  const count = sum(results);
  const failed = count.failures.map(({ title, reason }) => [`✘ ${title}`, ...ends(reason.split("\n"))].join("\n    "));
  return ["", ...times, "", ...failed, show(count)].join("\n");
}

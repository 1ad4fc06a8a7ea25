import * as z from "zod";

/** The title and error message of a failed test or tool command. */
const Failure = z.object({ title: z.string(), reason: z.string() });
export type Failure = z.infer<typeof Failure>;

/** The number of passed tests, and the list of failures. */
const Count = z.object({ passed: z.int(), failures: z.array(Failure) });
export type Count = z.infer<typeof Count>;

/** The result of one test file, or of one tool stage such as lint. */
export const Result = Count.extend({ name: z.string(), seconds: z.number() });
export type Result = z.infer<typeof Result>;

export const sum = (counts: readonly Count[]): Count => ({
  passed: counts.reduce((total, { passed }) => total + passed, 0),
  failures: counts.flatMap(({ failures }) => failures),
});

/** Counts a tool's command as one test. */
export const countCommand = (title: string, exitCode: number): Count =>
  exitCode === 0
    ? { passed: 1, failures: [] }
    : { passed: 0, failures: [{ title, reason: `ended with the exit code ${exitCode}` }] };

export const show = ({ passed, failures }: Count): string =>
  `${passed} passed, ${failures.length} failed`;

/**
 * Waits for a test suite or stage that has just been started, and returns its counts with the
 * elapsed time.
 */
export async function timed(name: string, work: Promise<Count>): Promise<Result> {
  const began = performance.now();
  const count = await work;
  return { name, seconds: (performance.now() - began) / 1000, ...count };
}

export function showTimed(result: Result): string {
  const mark = result.failures.length === 0 ? "✔" : "✘";
  return `${mark} ${result.seconds.toFixed(1).padStart(6)} s  ${result.name}: ${show(result)}`;
}

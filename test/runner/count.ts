import * as z from "zod";

/** A failed test or check, and its message. */
const Failure = z.object({ title: z.string(), reason: z.string() });
export type Failure = z.infer<typeof Failure>;

/** Number of passed tests, and the failed ones. */
const Count = z.object({ passed: z.int(), failures: z.array(Failure) });
export type Count = z.infer<typeof Count>;

/** Result of a check or a test file. */
export const Result = Count.extend({ name: z.string(), seconds: z.number() });
export type Result = z.infer<typeof Result>;

export const sum = (counts: readonly Count[]): Count => ({
  passed: counts.reduce((total, { passed }) => total + passed, 0),
  failures: counts.flatMap(({ failures }) => failures),
});

export const show = ({ passed, failures }: Count): string =>
  `${passed} passed, ${failures.length} failed`;

/** Measures the time of a check or a suite that has just begun. */
export async function timed(name: string, work: Promise<Count>): Promise<Result> {
  const began = performance.now();
  const count = await work;
  return { name, seconds: (performance.now() - began) / 1000, ...count };
}

export const showTimed = (result: Result): string =>
  `${result.name}: ${show(result)} in ${result.seconds.toFixed(1)} s`;

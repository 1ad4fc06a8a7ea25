import { show, sum } from "./count.ts";
import type { SummaryResult } from "./results.ts";

/**
 * How many lines the summary keeps from both the start and the end of a long error. An assertion
 * states the cause first, while Pulumi states it last. The full error was already printed with its
 * suite's output.
 */
const LINES = 25;
const ends = (lines: readonly string[]): readonly string[] =>
  lines.length > 2 * LINES ? [...lines.slice(0, LINES), "…", ...lines.slice(-LINES)] : lines;

function rerunOf({ name, failures, failedAt, source }: SummaryResult): string[] {
  if (failedAt === undefined) return [];
  const before = failedAt === source ? "with the same code" : `at ${failedAt}`;
  return [`rerun: ${name} ${failures.length > 0 ? "failed" : "passed"}, after a failure ${before}`];
}

/**
 * Formats the summary of a test run: failures with their errors, notes on reruns and reused
 * results, and the totals.
 */
export function summary(
  results: readonly SummaryResult[],
  selected: number,
  runSec: number,
): string {
  const count = sum(results);
  const failed = count.failures.map(({ title, reason }) =>
    [`✘ ${title}`, ...ends(reason.split("\n"))].join("\n    "),
  );
  const kept = results.filter(({ isKept }) => isKept).length;
  const origins = [`${results.length - kept} ran in ${runSec.toFixed(0)} s`];
  if (kept > 0) origins.push(`${kept} kept from an earlier run of the same code`);
  if (selected > results.length) origins.push(`${selected - results.length} not run`);
  const notes = [...results.flatMap(rerunOf), `files and checks: ${origins.join(", ")}`];
  return ["", ...failed, ...notes, show(count)].join("\n");
}

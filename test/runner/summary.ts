import { show, sum } from "./count.ts";
import type { Shown } from "./results.ts";

/** Quicker files have no row. */
const SHOWN_SEC = 5;

/**
 * Lines of each end of a reason: an assertion says it first, Pulumi last. The full reason is
 * printed above.
 */
const LINES = 25;
const ends = (lines: readonly string[]): readonly string[] =>
  lines.length > 2 * LINES ? [...lines.slice(0, LINES), "…", ...lines.slice(-LINES)] : lines;

function rerunOf({ name, failures, failedAt, source }: Shown): string[] {
  if (failedAt === undefined) return [];
  const before = failedAt === source ? "with the same code" : `at ${failedAt}`;
  return [`rerun: ${name} ${failures.length > 0 ? "failed" : "passed"}, after a failure ${before}`];
}

/**
 * Times, slowest first; failures with reasons; what is not a first result of this run; and the
 * count.
 */
export function summary(results: readonly Shown[], selected: number, runSec: number): string {
  const times = results
    .filter(({ seconds }) => seconds >= SHOWN_SEC)
    .sort((a, b) => b.seconds - a.seconds)
    .map(
      ({ name, seconds, isKept }) =>
        `${seconds.toFixed(1).padStart(7)} s  ${name}${isKept ? " (kept)" : ""}`,
    );
  const count = sum(results);
  const failed = count.failures.map(({ title, reason }) =>
    [`✘ ${title}`, ...ends(reason.split("\n"))].join("\n    "),
  );
  const kept = results.filter(({ isKept }) => isKept).length;
  const origins = [
    `${results.length - kept} ran in ${runSec.toFixed(0)} s`,
    ...(kept > 0 ? [`${kept} kept from an earlier run of the same code`] : []),
    ...(selected > results.length ? [`${selected - results.length} not run`] : []),
  ];
  const notes = [...results.flatMap(rerunOf), `files and checks: ${origins.join(", ")}`];
  return ["", ...times, "", ...failed, ...notes, show(count)].join("\n");
}

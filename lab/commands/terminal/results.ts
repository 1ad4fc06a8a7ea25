import type { CheckResult } from "../../verify/checks/verify.ts";
import { indentedJson } from "./json.ts";
import { table } from "./table.ts";

export const resultTable = (results: readonly CheckResult[]): string =>
  table([
    ["ROW", "RESULT", "CHECK", "ACTUAL"],
    ...results.map(({ check, passed, actual }) => [
      check.row,
      passed ? "passed" : "FAILED",
      check.title,
      actual,
    ]),
  ]);

/** Formats one line of check totals for each lab, followed by a table of the failed checks. */
export function labSummary(results: readonly CheckResult[]): string {
  const labs = [...new Set(results.map(({ check }) => check.lab))];
  const resultsOf = (lab: string) => results.filter(({ check }) => check.lab === lab);
  const lines = table(labs.map((lab) => [lab, tally(resultsOf(lab)).replace(/, 0 failed$/, "")]));
  const failed = results.filter(({ passed }) => !passed);
  return failed.length === 0 ? lines : `${lines}\n\n${resultTable(failed)}`;
}

export const resultJson = (results: readonly CheckResult[]): string =>
  indentedJson(
    results.map(({ check: { id, row, lab, title }, passed, actual, ms }) => ({
      id,
      row,
      lab,
      title,
      passed,
      actual,
      ms,
    })),
  );

export const tally = (results: readonly CheckResult[]): string => {
  const failed = results.filter(({ passed }) => !passed).length;
  return `${results.length - failed} passed, ${failed} failed`;
};

/**
 * True for a connection that should be blocked, and for a page of the user's application. If only
 * such checks fail, all declared objects are in place, and `lab recover` has nothing to repair.
 */
const isBeyondRecover = ({ check }: CheckResult): boolean =>
  (check.kind === "reach" && check.expect === "blocked") ||
  (check.kind === "http" && check.isPublished === true);

/** Formats the numbers of passed and failed checks and, if any failed, the commands to run next. */
export function conclusion(environment: string, results: readonly CheckResult[]): string {
  const failed = results.filter(({ passed }) => !passed);
  if (failed.length === 0) return tally(results);
  const hints = failed.map(({ check }) => `hint: npx lab explain ${environment} ${check.id}`);
  const repair = failed.every(isBeyondRecover) ? "" : `; to repair: npx lab recover ${environment}`;
  return [...hints, "", `${tally(results)}${repair}`].join("\n");
}

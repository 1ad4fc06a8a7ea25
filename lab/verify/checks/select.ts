import { matchesGlob } from "node:path";
import type { Check } from "../../../stacks/checks/kinds.ts";
import { LabError } from "../../hosts/errors.ts";

/**
 * Returns the checks that match any of the patterns, or all checks if no pattern is given. Throws
 * if a pattern matches no check.
 */
export function selectChecks(checks: readonly Check[], patterns: readonly string[]): Check[] {
  const unknown = patterns.filter((pattern) => !checks.some((check) => matches(check, pattern)));
  if (unknown.length > 0)
    throw new LabError(
      `there is no check ${unknown.join(", ")}; choose from\n${listChoices(checks)}`,
    );
  return checks.filter(
    (check) => patterns.length === 0 || patterns.some((pattern) => matches(check, pattern)),
  );
}

/**
 * True if the pattern is the check's lab, the check's id, or a glob that matches the id. A row
 * number of the tutorial coverage table also matches, and includes sub-rows: `9` matches 9.3.
 */
const matches = ({ id, row, lab }: Check, pattern: string): boolean =>
  [id, row, lab].includes(pattern) || row.startsWith(`${pattern}.`) || matchesGlob(id, pattern);

function listChoices(checks: readonly Check[]): string {
  const list = (values: readonly string[]) => [...new Set(values)].join(", ");
  return [
    `  labs: ${list(checks.map(({ lab }) => lab))}`,
    `  rows: ${list(checks.map(({ row }) => row))}`,
    `  ids: ${list(checks.map(({ id }) => id))}`,
  ].join("\n");
}

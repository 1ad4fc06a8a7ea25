import type { CheckResult } from "../../verify/checks/verify.ts";

/**
 * Formats results in the Test Anything Protocol, version 14 (testanything.org), with details as
 * YAML diagnostics.
 */
export function resultTap(results: readonly CheckResult[]): string {
  const lines = results.flatMap(
    ({ check: { id, row, lab, title, kind }, passed, actual, ms }, index) => [
      `${passed ? "ok" : "not ok"} ${index + 1} - ${escaped(`${id}: ${title}`)}`,
      "  ---",
      ...Object.entries({ row, lab, kind, actual, duration_ms: ms }).map(
        ([key, value]) => `  ${key}: ${yaml(value)}`,
      ),
      "  ...",
    ],
  );
  return ["TAP version 14", `1..${results.length}`, ...lines].join("\n");
}

/**
 * Escapes a test description for TAP, in which an unescaped `#` starts a directive such as SKIP.
 */
const escaped = (text: string): string => text.replace(/[\\#]/g, "\\$&").replace(/\s+/g, " ");

/**
 * Formats a value as YAML by writing JSON, since all JSON is valid YAML (YAML 1.2, section 1.3).
 */
const yaml = (value: string | number): string => JSON.stringify(value);

import { counted } from "../../../components/lib/util/lists.ts";
import type { Finding, Level } from "../../hosts/finding.ts";
import { table } from "./table.ts";

const ORDER: readonly Level[] = ["problem", "warning", "skipped", "ok"];

/** Formats findings for people, worst first; `all` includes passed ones. */
export function report(findings: readonly Finding[], all = false): string {
  const shown = ORDER.slice(0, all ? ORDER.length : -1).flatMap((level) =>
    findings.filter((each) => each.level === level),
  );
  const rows = shown.flatMap(({ level, on, what, why, caution, fix }) => {
    const [first = "", ...rest] = what.split("\n");
    const more = [
      ...rest.map((line) => line.trim()),
      ...(why ? [`Reason: ${why}`] : []),
      ...(caution ? [`Caution: ${caution}`] : []),
      ...(fix ? [`Fix: ${fix}`] : []),
    ];
    return [
      [level === "problem" ? "PROBLEM" : level, on ?? "", first],
      ...more.map((line) => ["", "", `  ${line}`]),
    ];
  });
  const count = (level: Level) => findings.filter((each) => each.level === level).length;
  const tally = `${counted(count("problem"), "problem")}, ${counted(count("warning"), "warning")}, ${count("skipped")} skipped, ${count("ok")} ok`;
  return [...(rows.length > 0 ? [table(rows), ""] : []), tally].join("\n");
}

export const hasProblem = (findings: readonly Finding[]): boolean =>
  findings.some(({ level }) => level === "problem");

/** The warnings that the program prints itself, so that a plain `pulumi up` shows them too. */
const PRINTED_BY_PROGRAM = ["public", "cluster-size", "unused-setting"];

/**
 * The findings to show before an `up`. With a problem there is no `up` to print the program's
 * warnings.
 */
export function findingsBeforeUp(findings: readonly Finding[]): readonly Finding[] {
  if (hasProblem(findings)) return findings;
  return findings.filter(
    ({ id, level }) => level !== "warning" || !PRINTED_BY_PROGRAM.includes(id),
  );
}

/** Leaves out the warnings and notes that an earlier run of the doctor has found already. */
export function withoutRepeats(
  findings: readonly Finding[],
  earlier: readonly Finding[],
): Finding[] {
  const isKnown = ({ id, on, what }: Finding) =>
    earlier.some((each) => each.id === id && each.on === on && each.what === what);
  return findings.filter(
    (each) => each.level === "problem" || each.level === "ok" || !isKnown(each),
  );
}

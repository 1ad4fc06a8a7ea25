import { counted, type Finding, type Level } from "../../../components/internal/index.ts";
import { table } from "./table.ts";

const ORDER: readonly Level[] = ["problem", "warning", "skipped", "ok"];

/** Formats findings as a table, the most severe first. `all` also shows findings of level "ok". */
export function report(findings: readonly Finding[], all = false): string {
  const shown = ORDER.slice(0, all ? ORDER.length : -1).flatMap((level) =>
    findings.filter((each) => each.level === level),
  );
  const rows = shown.flatMap(({ level, on, what, why, caution, fix }) => {
    const [first = "", ...rest] = what.split("\n");
    const more = rest.map((line) => line.trim());
    if (why) more.push(`Reason: ${why}`);
    if (caution) more.push(`Caution: ${caution}`);
    if (fix) more.push(`Fix: ${fix}`);
    return [
      [level === "problem" ? "PROBLEM" : level, on ?? "", first],
      ...more.map((line) => ["", "", `  ${line}`]),
    ];
  });
  const count = (level: Level) => findings.filter((each) => each.level === level).length;
  const tally =
    `${counted(count("problem"), "problem")}, ${counted(count("warning"), "warning")}, ` +
    `${count("skipped")} skipped, ${count("ok")} ok`;
  return rows.length > 0 ? `${table(rows)}\n\n${tally}` : tally;
}

export const hasProblem = (findings: readonly Finding[]): boolean =>
  findings.some(({ level }) => level === "problem");

/**
 * The ids of the warnings that the Pulumi program also prints, so a plain `pulumi up` shows them.
 */
const PRINTED_BY_PROGRAM = ["public", "cluster-size", "unused-setting"];

/**
 * Returns the findings to show before `pulumi up`, without the warnings that the Pulumi program
 * will print anyway. If any finding has the level `problem`, `pulumi up` will not run, so all
 * findings are kept.
 */
export function findingsBeforeUp(findings: readonly Finding[]): readonly Finding[] {
  if (hasProblem(findings)) return findings;
  return findings.filter(
    ({ id, level }) => level !== "warning" || !PRINTED_BY_PROGRAM.includes(id),
  );
}

/** Drops the warnings and skipped findings that an earlier run of `lab doctor` already reported. */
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

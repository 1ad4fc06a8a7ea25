import { distinctFindings, type Finding } from "../../../components/internal/index.ts";
import { indentedJson } from "../terminal/json.ts";
import { table } from "../terminal/table.ts";

export interface Explanation {
  readonly text: string;
  readonly faults: readonly Finding[];
  /**
   * Exit code of the command: 0 no fault found, 1 a fault was found, 2 the object could not be
   * inspected.
   */
  readonly code: 0 | 1 | 2;
  /**
   * What the network probes did not test, such as large packets. A problem may exist there even if
   * no fault was found.
   */
  readonly untested?: readonly string[] | undefined;
  /**
   * Where a probe was lost: `last` is the last interface that saw the packet, and `next` is the
   * first interface that did not. `reply` is true if the reply was lost, false if the request was.
   */
  readonly lost?:
    | {
        readonly last: string | undefined;
        readonly next: string | undefined;
        readonly reply: boolean;
      }
    | undefined;
}

export const explanation = (
  faults: readonly Finding[],
  ...parts: readonly string[]
): Explanation => ({
  text: sections(...parts),
  faults,
  code: exitCodeOf(faults),
});

function exitCodeOf(faults: readonly Finding[]): Explanation["code"] {
  if (faults.some(({ level }) => level === "skipped")) return 2;
  return faults.length > 0 ? 1 : 0;
}

export const mergeExplanations = (all: readonly Explanation[]): Explanation => ({
  text: sections(...all.map(({ text }) => text)),
  faults: distinctFindings(all.flatMap(({ faults }) => faults)),
  code: all.reduce<Explanation["code"]>((worst, { code }) => (code > worst ? code : worst), 0),
});

export const explanationJson = ({ text, faults, code, lost, untested }: Explanation): string =>
  indentedJson({
    faults: faults.map(({ id, what, caution, fix, connectTo }) => ({
      id,
      title: what,
      caution,
      fix,
      connectTo,
    })),
    lost,
    untested,
    code,
    text,
  });

/** Prints an explanation as text or JSON, and sets the exit code of the process. */
export function print(result: Explanation, isJson = false): void {
  console.log(isJson ? explanationJson(result) : result.text);
  process.exitCode = result.code;
}

/**
 * Formats faults as label-value rows. Each fault gets a row labelled "fault" or "cause", followed
 * by rows for the fault's caution and fix.
 */
export function faultRows(
  faults: readonly Finding[],
  label: "fault" | "cause" = "fault",
): string[][] {
  if (faults.length === 0) return [[label, "none found"]];
  const rows: string[][] = [];
  for (const { what, caution, fix, connectTo } of faults) {
    rows.push([label, what]);
    if (caution !== undefined) rows.push(["caution", caution]);
    if (fix !== undefined) rows.push(["fix", fix]);
    if (connectTo !== undefined) rows.push(["then", `connect to ${connectTo}`]);
  }
  return rows;
}

/** Draws a packet's path as text from top to bottom, with one line for each hop. */
export const pathDiagram = (hops: readonly (readonly string[])[]): string =>
  table(hops.map(([name = "", what = ""]) => [`  ${name}`, what]))
    .split("\n")
    .flatMap((line, index) => (index === 0 ? [line] : ["    |", line]))
    .join("\n");

/** Joins sections of text with a blank line between them, and skips empty sections. */
export const sections = (...all: readonly string[]): string =>
  all.filter((each) => each !== "").join("\n\n");

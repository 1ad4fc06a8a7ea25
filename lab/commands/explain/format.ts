import { distinct, type Finding } from "../../hosts/finding.ts";
import { table } from "../terminal/table.ts";

export interface Explanation {
  readonly text: string;
  readonly faults: readonly Finding[];
  /**
   * Exit code of the command: 0 no fault found, 1 a fault was found, 2 the object could not be
   * inspected.
   */
  readonly code: 0 | 1 | 2;
  /** What an answer without a fault does not prove. */
  readonly untested?: readonly string[] | undefined;
  /** The last interface that saw a failing probe, and the first that did not. */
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
  code: faults.some(({ level }) => level === "skipped") ? 2 : faults.length > 0 ? 1 : 0,
});

export const together = (all: readonly Explanation[]): Explanation => ({
  text: sections(...all.map(({ text }) => text)),
  faults: distinct(all.flatMap(({ faults }) => faults)),
  code: all.reduce<Explanation["code"]>((worst, { code }) => (code > worst ? code : worst), 0),
});

/** Formats it as JSON: the faults with their fixes, and the text for people. */
export const explanationJson = ({ text, faults, code, lost, untested }: Explanation): string =>
  JSON.stringify(
    {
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
    },
    undefined,
    2,
  );

/** Prints it, and sets the exit code. */
export function print(told: Explanation, isJson = false): void {
  console.log(isJson ? explanationJson(told) : told.text);
  process.exitCode = told.code;
}

/** Faults as rows, each with its fix below it; `label` is the label of the fault rows. */
export const faultRows = (
  faults: readonly Finding[],
  label: "fault" | "cause" = "fault",
): string[][] =>
  faults.length === 0
    ? [[label, "none found"]]
    : faults.flatMap(({ what, caution, fix, connectTo }) => [
        [label, what],
        ...(caution === undefined ? [] : [["caution", caution]]),
        ...(fix === undefined ? [] : [["fix", fix]]),
        ...(connectTo === undefined ? [] : [["then", `connect to ${connectTo}`]]),
      ]);

/** Formats a path from top to bottom, each hop with its description. */
export const picture = (hops: readonly (readonly string[])[]): string =>
  table(hops.map(([name = "", what = ""]) => [`  ${name}`, what]))
    .split("\n")
    .flatMap((line, index) => (index === 0 ? [line] : ["    |", line]))
    .join("\n");

/** Joins sections with an empty line between them; leaves out empty ones. */
export const sections = (...all: readonly string[]): string =>
  all.filter((each) => each !== "").join("\n\n");

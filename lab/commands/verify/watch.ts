import { createLogUpdate } from "log-update";
import { printable, UserError } from "../../../components/internal/index.ts";
import {
  type CheckResult,
  type Environment,
  type VerifyOptions,
  verify,
} from "../../verify/checks/verify.ts";
import { tally } from "../terminal/results.ts";
import { table } from "../terminal/table.ts";

const SHOWN_CHANGES = 8;

interface Change {
  readonly at: string;
  readonly line: string;
}

export interface WatchOptions extends VerifyOptions {
  readonly pauseSec: number;
  readonly signal: AbortSignal;
  /**
   * The stream for the results. A terminal is redrawn in place; any other stream gets one line for
   * each change.
   */
  readonly out: NodeJS.WriteStream;
}

/**
 * Runs the checks repeatedly until the signal aborts. Returns the results of the last complete
 * round, or undefined if no round completed.
 */
export async function watch(
  name: string,
  environment: Environment,
  { pauseSec, signal, out, timeoutSec }: WatchOptions,
): Promise<CheckResult[] | undefined> {
  const draw = out.isTTY ? createLogUpdate(out) : undefined;
  const known = new Map<string, boolean>();
  const changes: Change[] = [];
  let last: CheckResult[] | undefined;
  let trouble = "";
  for (let round = 1; !signal.aborted; round += 1) {
    const found = await untilAborted(verify(environment, { timeoutSec }).catch(asTrouble), signal);
    if (found === undefined) break;
    const at = new Date().toTimeString().slice(0, 8);
    let fresh: string[];
    if (typeof found === "string") {
      fresh = found === trouble ? [] : [found];
      trouble = found;
    } else {
      fresh = changesOf(known, found, round === 1);
      trouble = "";
      if (last === undefined) fresh.unshift(`${found.length} checks: ${tally(found)}`);
      last = found;
    }
    changes.push(...fresh.map((line) => ({ at, line })));
    if (draw) draw(printable(screenText(name, round, at, last ?? [], trouble, changes)));
    else for (const line of fresh) out.write(`${at}  ${printable(line)}\n`);
    await untilAborted(new Promise((resolve) => setTimeout(resolve, pauseSec * 1_000)), signal);
  }
  draw?.done();
  return last;
}

const asTrouble = (error: unknown): string => {
  if (error instanceof UserError) return error.message;
  throw error;
};

/** Waits for a promise and returns its value, or returns undefined as soon as the signal aborts. */
function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  if (signal.aborted) return Promise.resolve(undefined);
  return Promise.race([
    work,
    new Promise<undefined>((resolve) =>
      signal.addEventListener("abort", () => resolve(undefined), { once: true }),
    ),
  ]);
}

/**
 * Returns a line for each check whose result changed since the previous round, and records the new
 * results in `known`. In the first round, returns a line for each failed check.
 */
function changesOf(
  known: Map<string, boolean>,
  results: readonly CheckResult[],
  isFirst: boolean,
): string[] {
  const changed = results.filter(({ check, passed }) =>
    isFirst ? !passed : known.get(check.id) !== passed,
  );
  for (const { check, passed } of results) known.set(check.id, passed);
  return changed.map(
    ({ check, passed, actual }) =>
      `${passed ? "passed" : "FAILED"}  ${check.id}: ${check.title}: ${actual}`,
  );
}

function screenText(
  name: string,
  round: number,
  at: string,
  results: readonly CheckResult[],
  trouble: string,
  changes: readonly Change[],
): string {
  const failed = results
    .filter(({ passed }) => !passed)
    .map(({ check, actual }) => [check.id, check.title, actual]);
  const lines = [`${name}, round ${round} at ${at}: ${trouble || tally(results)}; Ctrl-C to stop`];
  if (failed.length > 0) lines.push("", table([["FAILED", "CHECK", "ACTUAL"], ...failed]));
  lines.push("");
  for (const change of changes.slice(-SHOWN_CHANGES)) lines.push(`${change.at}  ${change.line}`);
  return lines.join("\n");
}

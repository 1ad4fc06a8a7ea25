import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { scratchFolder } from "../support/workshop.ts";
import { type Count, type Result, sum } from "./count.ts";
import type { Report } from "./reporter.ts";
import type { Suite } from "./suites.ts";

/** The options that all test suites of one `npm test` run share. */
export interface Run {
  /** Mocha's options that select tests by their titles. */
  readonly filter: readonly string[];
  /**
   * True if a linter's findings fail the run, whichever version of the linter is installed.
   * @default false
   */
  readonly isStrict?: boolean;
  /**
   * Aborting this signal interrupts each suite's current test. Mocha's hooks still run and clean
   * up.
   */
  readonly signal: AbortSignal;
  /**
   * Called with each test file's result when the file finishes. An interrupted file reports a
   * result only if one of its tests had already failed.
   */
  readonly onResult?: (result: Result) => void;
  /**
   * How long a suite may take to exit after its last hook.
   * @default - 30 s, because ssh keeps an idle connection open for 10 s
   */
  readonly exitMs?: number;
  /**
   * The folder that keeps the output of each suite's last run.
   * @default - .dockernet/test-logs
   */
  readonly logFolder?: string;
}

/** Where a test suite runs, and where its output goes. */
export interface SuiteSetting {
  /**
   * The command prefix that runs the suite in a lane's isolated namespaces, with that lane's
   * engine.
   * @default - the suite uses this machine's engine
   */
  readonly inside?: readonly string[];
  /**
   * The file that receives the suite's output.
   * @default - the suite writes directly to the terminal
   */
  readonly log?: string;
}

const POLL_MS = 1_000;

/**
 * Runs a test suite in a separate mocha process. Mocha's reporter appends the results to a file,
 * which this function polls.
 */
export async function runSuite(
  { files }: Suite,
  run: Run,
  place: SuiteSetting = {},
): Promise<Count> {
  const { filter, signal, onResult, exitMs = 30_000 } = run;
  const journal = join(scratchFolder(), "reports");
  writeFileSync(journal, "");
  const output = place.log ? openSync(place.log, "w") : "inherit";
  const mocha = ["mocha", "--reporter", "test/runner/reporter.ts", ...filter, ...files];
  // Give mocha a separate session. Otherwise Ctrl-C would kill nsenter immediately, and the
  // reporter's SIGINT would reach processes that mocha did not start.
  const [program = "", ...args] = place.inside
    ? [...place.inside, "setsid", "--wait", ...mocha]
    : mocha;
  const env = { ...process.env, REPORT_FILE: journal, EXIT_MS: String(exitMs) };
  const child = spawn(program, args, { stdio: ["pipe", output, output], env, detached: true });

  const results: Result[] = [];
  const add = (result: Result) => {
    results.push(result);
    onResult?.(result);
  };
  const collect = () => {
    for (const report of reportsIn(journal).slice(results.length))
      if (report !== "complete") add(report);
  };
  const polling = setInterval(collect, POLL_MS);
  // Closing mocha's stdin tells the reporter to stop the tests. The pipe also closes if the runner
  // itself is killed.
  const interrupt = () => child.stdin?.end();
  signal.addEventListener("abort", interrupt);
  const [code, killedBy] = await once(child, "exit").finally(() => {
    signal.removeEventListener("abort", interrupt);
    clearInterval(polling);
  });
  if (output !== "inherit") closeSync(output);
  collect();

  const isComplete = reportsIn(journal).includes("complete");
  if (!signal.aborted && !(isComplete && filter.length > 0)) {
    const reason = isComplete
      ? "no test of it ran"
      : `mocha ended early (${killedBy ?? code}); its output tells why`;
    const silent = files.filter((file) => !results.some(({ name }) => name === file));
    for (const name of silent)
      add({ name, seconds: 0, passed: 0, failures: [{ title: name, reason }] });
  }
  return sum(results);
}

/** Reads the reports in the reporter's file, ignoring a last line that is still being written. */
const reportsIn = (journal: string): Report[] =>
  readFileSync(journal, "utf8")
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line));

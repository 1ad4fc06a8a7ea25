import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { scratchFolder } from "../support/workshop.ts";
import { type Count, type Result, sum } from "./count.ts";
import type { Report } from "./reporter.ts";
import type { Suite } from "./suites.ts";

/** What all suites of a run have in common. */
export interface Run {
  /** Mocha's options that select tests by their titles. */
  readonly filter: readonly string[];
  /** Ends the current test of each suite. Its hooks still remove what it has made. */
  readonly signal: AbortSignal;
  /**
   * Gets the result of each file when it is done. A file that is interrupted has one only if it had
   * already failed.
   */
  readonly onResult?: (result: Result) => void;
  /**
   * How long a suite may take to exit after its last hook.
   * @default - 30 s, for ssh keeps an idle connection for 10
   */
  readonly exitMs?: number;
}

/** Where a suite runs. */
export interface SuiteSetting {
  /**
   * The command that enters a world.
   * @default - none: on this machine's engine
   */
  readonly inside?: readonly string[];
  /**
   * Gets all of its output at its end, because others run beside it.
   * @default - none: it writes to this terminal
   */
  readonly print?: (output: string) => void;
}

const POLL_MS = 1_000;

/** Runs a suite in a process of its own, whose reporter appends the results to a file. */
export async function runSuite(
  { files }: Suite,
  run: Run,
  place: SuiteSetting = {},
): Promise<Count> {
  const { filter, signal, onResult, exitMs = 30_000 } = run;
  const folder = scratchFolder();
  const [journal, log] = [join(folder, "reports"), join(folder, "log")];
  writeFileSync(journal, "");
  const output = place.print ? openSync(log, "w") : "inherit";
  const mocha = ["mocha", "--reporter", "test/runner/reporter.ts", ...filter, ...files];
  // Signals of the terminal would end nsenter at once, and those of the reporter must reach only
  // what mocha has started.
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
  // The end of its input interrupts it, also if this process is killed.
  const interrupt = () => child.stdin?.end();
  signal.addEventListener("abort", interrupt);
  const [code, killedBy] = await once(child, "exit").finally(() => {
    signal.removeEventListener("abort", interrupt);
    clearInterval(polling);
  });
  if (output !== "inherit") {
    closeSync(output);
    place.print?.(readFileSync(log, "utf8").trimEnd());
  }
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

/** Without a line that is still being written. */
const reportsIn = (journal: string): Report[] =>
  readFileSync(journal, "utf8")
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line));

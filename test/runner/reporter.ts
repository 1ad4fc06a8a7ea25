import { appendFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import Mocha from "mocha";
import { suiteState } from "../support/suiteState.ts";
import type { Result } from "./count.ts";
import { keepLogs } from "./evidence.ts";

const PRINTED_LINES = 40;

/** A line of the file in REPORT_FILE. `complete` is the last one, unless mocha ends early. */
export type Report = Result | "complete";

/**
 * Mocha's spec output with each error immediately. Reports each file when the next one begins. The
 * last one waits for the end of the process, and so also answers for the removal of a shared
 * environment, and for handles that were left open.
 */
export default class CountingReporter extends Mocha.reporters.Spec {
  constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
    super(runner, options);
    const begin = (file = "") => ({
      name: relative("", file),
      seconds: 0,
      passed: 0,
      failures: [],
    });
    let current: Result = begin();
    let began = 0;
    const report = () => {
      const isKnown =
        current.name !== "" && (!suiteState.isInterrupted || current.failures.length > 0);
      if (isKnown) write({ ...current, seconds: (performance.now() - began) / 1000 });
      began = performance.now();
    };
    const enter = ({ file }: Mocha.Suite | Mocha.Runnable) => {
      if (!file || relative("", file) === current.name) return;
      report();
      current = begin(file);
    };
    const fail = (title: string, reason: string) => {
      // Mocha would print the reason only at the end of the suite.
      console.log(reason.replace(/^/gm, "       "));
      suiteState.failures += 1;
      if (!suiteState.isInterrupted)
        current.failures.push({ title: `${current.name}: ${title}`, reason });
    };

    yieldToEngines();
    onInterruption(() => runner.abort());
    runner.on("suite", (suite) => suite.parent?.root && enter(suite));
    runner.on("pass", () => {
      current.passed += 1;
    });
    runner.on("fail", (test, error: Error) => {
      if (current.name === "") enter(test);
      const hasEngine = !test.file?.includes("/test/unit/") && !suiteState.isInterrupted;
      fail(
        test.fullTitle(),
        [reasonOf(error), ...(hasEngine ? [`Logs: ${keepLogs()}`] : [])].join("\n"),
      );
    });
    runner.once("end", () => {
      onLeak((handles) =>
        fail("its process did not exit", `this file, or one before it, left open: ${handles}`),
      );
      process.on("exit", (code) => {
        if (code !== 0 && suiteState.failures === 0)
          fail("after its tests", `exit code ${code}; its output tells why`);
        report();
        write("complete");
      });
    });
  }
}

function write(report: Report): void {
  try {
    appendFileSync(process.env.REPORT_FILE ?? "/dev/null", `${JSON.stringify(report)}\n`);
  } catch (error) {
    // A runner that was interrupted twice is gone with its file, and the hooks still have to clean
    // up.
    if (!suiteState.isInterrupted) throw error;
  }
}

/** Ends this process and its children if it is still alive after EXIT_MS. */
function onLeak(tell: (handles: string) => void): void {
  setTimeout(() => {
    tell([...new Set(process.getActiveResourcesInfo())].join(", "));
    process.kill(0, "SIGINT");
    process.exit(1);
  }, Number(process.env.EXIT_MS)).unref();
}

/**
 * When the runner closes this process's input, calls `stop` and interrupts the commands of the
 * current test. Mocha then runs the hooks that remove its environment; a signal would end it
 * without them.
 */
function onInterruption(stop: () => void): void {
  process.on("SIGINT", () => {});
  process.stdin.resume().unref();
  process.stdin.on("end", () => {
    suiteState.isInterrupted = true;
    stop();
    process.kill(0, "SIGINT");
  });
}

/**
 * Linux gives each session as much processor time as all containers together (sched(7), autogroup),
 * and each suite is a session. Engines on practice nodes would then miss their own deadlines.
 */
function yieldToEngines(): void {
  try {
    writeFileSync("/proc/self/autogroup", "5");
  } catch {
    // a kernel without autogroups, or another suite wrote its own a moment ago
  }
}

/**
 * An error and its causes, and what a failed command had printed: Pulumi and `npm start` report on
 * standard output.
 */
function reasonOf(error: Error & { readonly stdout?: string }): string {
  const printed = error.stdout?.trim().split("\n").slice(-PRINTED_LINES) ?? [];
  const cause = error.cause instanceof Error ? [reasonOf(error.cause)] : [];
  return [error.message, ...printed, ...cause].join("\n");
}

import { appendFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import Mocha from "mocha";
import type { CommandFailure } from "../../components/internal/util/run.ts";
import { suiteState } from "../support/suiteState.ts";
import type { Result } from "./count.ts";
import { saveFailureLogs } from "./evidence.ts";

const PRINTED_LINES = 40;

/**
 * One JSON line in REPORT_FILE: a test file's result, or "complete". The last line is "complete"
 * unless mocha exited early.
 */
export type Report = Result | "complete";

/**
 * Extends mocha's spec reporter to print each error immediately and to write each test file's
 * result to REPORT_FILE. A file's result is written when the next file starts. The last file's
 * result is written at process exit, so it includes leaked handles and a failure to remove a shared
 * environment.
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
      // Print the error now, because mocha would print it only at the end of the suite.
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
      const lines = [reasonOf(error)];
      if (hasEngine) lines.push(`Logs: ${saveFailureLogs()}`);
      fail(test.fullTitle(), lines.join("\n"));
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
    // After a second Ctrl-C the runner has exited and removed the report file. Ignore the write
    // error, so that mocha's hooks can still clean up.
    if (!suiteState.isInterrupted) throw error;
  }
}

/**
 * Reports the open handles, then stops mocha and its child processes, if mocha is still running
 * EXIT_MS after its tests ended.
 */
function onLeak(tell: (handles: string) => void): void {
  setTimeout(() => {
    tell([...new Set(process.getActiveResourcesInfo())].join(", "));
    process.kill(0, "SIGINT");
    process.exit(1);
  }, Number(process.env.EXIT_MS)).unref();
}

/**
 * Calls `stop` and interrupts the current test's commands when the runner closes mocha's stdin.
 * Mocha then still runs the hooks that remove the test's environment, which it would skip if a
 * signal killed it.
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
 * Lowers the test suite's CPU priority, so that engines on practice nodes do not hit their
 * timeouts. Each suite is a session, and Linux's autogroup scheduling (sched(7)) would give each
 * session as much CPU time as all containers together.
 */
function yieldToEngines(): void {
  try {
    writeFileSync("/proc/self/autogroup", "5");
  } catch {
    // The write fails if the kernel has no autogroups, or if another suite set its priority a
    // moment ago. The tests can run without the lower priority.
  }
}

/**
 * Formats an error with its causes and the end of the failed command's stdout, because Pulumi and
 * `npm start` report errors on stdout. The end of stderr is added if the message lacks that text, as
 * for a script on a host.
 */
function reasonOf(error: CommandFailure): string {
  const streams = [error.stdout];
  if (error.stderr && !error.message.includes(error.stderr.trim())) streams.push(error.stderr);
  const printed = streams.flatMap((text) => text?.trim().split("\n").slice(-PRINTED_LINES) ?? []);
  const cause = error.cause instanceof Error ? [reasonOf(error.cause)] : [];
  return [error.message, ...printed, ...cause].join("\n");
}

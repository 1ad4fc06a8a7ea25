import { writeFileSync } from "node:fs";
import { relative } from "node:path";
import Mocha from "mocha";
import type { Failure } from "./count.ts";
import { keepLogs } from "./evidence.ts";

const PRINTED_LINES = 40;

/**
 * Mocha's spec output with each error immediately, then the time of each file; writes the counts to the file in
 * COUNT_FILE.
 */
export default class CountingReporter extends Mocha.reporters.Spec {
  constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
    super(runner, options);
    const spent = new Map<string, number>();
    let [began, file] = [0, ""];
    // Hooks take as long as tests, so a suite is timed as a whole.
    runner.on("suite", (suite) => {
      if (suite.parent?.root) [began, file] = [performance.now(), suite.file ?? ""];
    });
    runner.on("suite end", (suite) => {
      if (suite.parent?.root) spent.set(file, (spent.get(file) ?? 0) + performance.now() - began);
    });
    yieldToEngines();
    const interrupted = onInterruption(() => runner.abort());
    const failures: Failure[] = [];
    // A stage continues for half an hour after a failure, and mocha would print the reason only then.
    runner.on("fail", (test, error: Error) => {
      const hasEngine = !test.file?.includes("/test/unit/") && !interrupted.aborted;
      const reason = [reasonOf(error), ...(hasEngine ? [`Logs: ${keepLogs()}`] : [])].join("\n");
      console.log(reason.replace(/^/gm, "       "));
      failures.push({ title: `${relative("", test.file ?? "")}: ${test.fullTitle()}`, reason });
    });
    runner.once("end", () => {
      if (spent.size > 1) console.log(table(spent));
      writeFileSync(process.env.COUNT_FILE ?? "/dev/null", JSON.stringify({ passed: this.stats.passes, failures }));
    });
  }
}

/**
 * When the runner closes this process's input, calls `stop` and interrupts the commands of the current test. Mocha then runs the hooks
 * that remove its environment; a signal would end it without them.
 */
function onInterruption(stop: () => void): AbortSignal {
  const controller = new AbortController();
  process.on("SIGINT", () => {});
  process.stdin.resume().unref();
  process.stdin.on("end", () => {
    controller.abort();
    stop();
    process.kill(0, "SIGINT");
  });
  return controller.signal;
}

/**
 * Linux gives each session as much processor time as all containers together (sched(7), autogroup), and each suite is a session.
 * Engines on practice nodes would then miss their own deadlines.
 */
function yieldToEngines(): void {
  try {
    writeFileSync("/proc/self/autogroup", "5");
  } catch {
    // a kernel without autogroups, or another suite wrote its own a moment ago
  }
}

/** An error and its causes, and what a failed command had printed: Pulumi and `npm start` report on standard output. */
function reasonOf(error: Error & { readonly stdout?: string }): string {
  const printed = error.stdout?.trim().split("\n").slice(-PRINTED_LINES) ?? [];
  const cause = error.cause instanceof Error ? [reasonOf(error.cause)] : [];
  return [error.message, ...printed, ...cause].join("\n");
}

/** The files, slowest first. */
const table = (spent: ReadonlyMap<string, number>): string =>
  [...spent]
    .sort(([, a], [, b]) => b - a)
    .map(([file, time]) => `${(time / 1000).toFixed(1).padStart(7)} s  ${relative("", file)}`)
    .join("\n");

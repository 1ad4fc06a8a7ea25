import type { Check } from "../../../stacks/checks/kinds.ts";
import { elapsed } from "../../../toolchain/step.ts";
import {
  type CheckResult,
  type Environment,
  type Observer,
  verify,
} from "../../verify/checks/verify.ts";
import { statusLine } from "./statusLine.ts";

const INTERVAL_MS = 200;

/** An observer that shows the progress of checks on a terminal. `stop` clears the progress line. */
interface Progress extends Observer {
  readonly stop: () => void;
}

export function verifyWithProgress(
  environment: Environment,
  timeoutSec?: number,
): Promise<CheckResult[]> {
  const progress = showProgress(environment.checks.length);
  return verify(environment, { timeoutSec, observer: progress }).finally(progress?.stop);
}

/**
 * Starts a progress line on standard error. Returns undefined if standard error is not a terminal.
 */
function showProgress(total: number): Progress | undefined {
  if (!process.stderr.isTTY) return undefined;
  const status = statusLine();
  const counted = countProgress(total);
  const timer = setInterval(() => status.show(counted.line()), INTERVAL_MS);
  const stop = () => {
    clearInterval(timer);
    status.clear();
  };
  return { ...counted, stop };
}

/**
 * Returns an observer that counts checks. The observer's `line` reports how many checks are done,
 * how many have failed, and which check has been running longest.
 */
export function countProgress(total: number): Observer & { readonly line: () => string } {
  let done = 0;
  let failed = 0;
  // Maps each running check to its start time. A Map keeps insertion order, so the first entry is
  // the check that has been running longest.
  const running = new Map<Check, number>();
  return {
    begins: (check) => running.set(check, performance.now()),
    ends: ({ check, passed }) => {
      running.delete(check);
      done += 1;
      failed += passed ? 0 : 1;
    },
    line: () => {
      const [longest] = running;
      const now = longest ? `, ${longest[0].id} for ${elapsed(longest[1])}` : "";
      return `${done} of ${total} checks, ${failed} failed${now}`;
    },
  };
}

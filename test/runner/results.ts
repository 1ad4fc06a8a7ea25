import { join } from "node:path";
import * as z from "zod";
import type { Conditions } from "./conditions.ts";
import { Result } from "./count.ts";
import { readStored, store } from "./stored.ts";

/**
 * Selects what a test run executes: everything (`whole`), files without a result (`resume`), files
 * that failed (`failed`), or tests whose title matches a pattern (`grep`).
 */
export type Mode = "whole" | "resume" | "failed" | "grep";

const Recorded = Result.extend({
  source: z.string().optional(),
  /**
   * The code version at which the test file previously failed. Set only if this result is a rerun
   * after a failure.
   */
  failedAt: z.string().optional(),
});

/** A test result for the summary. `isKept` is true if the result comes from an earlier run. */
export type SummaryResult = z.infer<typeof Recorded> & { readonly isKept?: true };

/** The latest recorded result of each test file and tool stage, for one toolchain. */
export interface Results {
  /** True if the current run must execute the named test file or stage. */
  readonly isDue: (name: string) => boolean;
  /**
   * Returns the test file's or stage's result from an earlier run of the same code, if there is
   * one.
   */
  readonly kept: (name: string) => SummaryResult | undefined;
  readonly record: (result: Result) => SummaryResult;
  /**
   * Returns how long the test file or stage took in its last run, or undefined if that run failed.
   */
  readonly seconds: (name: string) => number | undefined;
}

export function resultsIn(folder: string, { source, toolchain }: Conditions, mode: Mode): Results {
  const fileOf = (name: string) => join(folder, toolchain, `${encodeURIComponent(name)}.json`);
  const last = (name: string) => readStored(fileOf(name), Recorded);
  const hasFailed = (name: string) => (last(name)?.failures.length ?? 0) > 0;
  const kept: Results["kept"] = (name) => {
    const result = last(name);
    return source !== undefined && result?.source === source
      ? { ...result, isKept: true }
      : undefined;
  };
  return {
    kept,
    isDue: (name) => {
      if (mode === "failed") return hasFailed(name);
      if (mode === "resume") return !kept(name);
      return true;
    },
    seconds: (name) => (hasFailed(name) ? undefined : last(name)?.seconds),
    record: (result) => {
      // --grep runs only some of a file's tests, so do not record that as the whole file's result.
      if (mode === "grep") return result;
      const { name } = result;
      const failedAt = hasFailed(name)
        ? (last(name)?.source ?? "an unknown commit")
        : kept(name)?.failedAt;
      const recorded = { ...result, source, failedAt };
      store(fileOf(name), recorded);
      return recorded;
    },
  };
}

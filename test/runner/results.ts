import { join } from "node:path";
import * as z from "zod";
import type { Conditions } from "./conditions.ts";
import { Result } from "./count.ts";
import { readStored, store } from "./stored.ts";

/**
 * What a run takes of its checks and files: all, those without a result, those that failed, or
 * single tests.
 */
export type Mode = "whole" | "resume" | "failed" | "grep";

const Recorded = Result.extend({
  source: z.string().optional(),
  /** Present if it is a rerun: the source with which it had failed. */
  failedAt: z.string().optional(),
});

/** A result as the summary shows it. */
export type Shown = z.infer<typeof Recorded> & { readonly isKept?: true };

/** The last result of each check and test file on one toolchain. */
export interface Results {
  /** Whether this run has to run it. */
  readonly isDue: (name: string) => boolean;
  /** Its result from an earlier run of the same source, if it has one. */
  readonly kept: (name: string) => Shown | undefined;
  readonly record: (result: Result) => Shown;
  /** How long its last run took, if that passed. */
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
    isDue: (name) => (mode === "failed" ? hasFailed(name) : mode !== "resume" || !kept(name)),
    seconds: (name) => (hasFailed(name) ? undefined : last(name)?.seconds),
    record: (result) => {
      // Some tests of a file say nothing about the others.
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

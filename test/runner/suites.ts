import { spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { basename, dirname, relative } from "node:path";
import { which } from "../../toolchain/run.ts";
import { RELEASES } from "../support/released/releases.ts";
import { canMakeWorld } from "../support/world.ts";
import { TOOL_STAGES } from "./checks.ts";
import type { Result } from "./count.ts";
import type { Durations } from "./durations.ts";
import { equalShares } from "./shares.ts";
import { SHARED_ENVIRONMENT_FOLDERS, STAGE_FILE_PATTERNS } from "./tiers.ts";

/** A list of test files that run in order in one mocha process. */
export interface Suite {
  readonly name: string;
  readonly files: readonly string[];
}

const needsWorld = () => (canMakeWorld() ? undefined : "it starts an engine of its own, as root");
const needsHistory = () =>
  spawnSync("git", ["merge-base", ...RELEASES.map(({ commit }) => commit)]).status === 0
    ? undefined
    : "this clone lacks the history (git fetch --unshallow)";

/**
 * The test files that need root, Go or the git history. Each function returns why its file cannot
 * run on this machine, or undefined if it can.
 */
const NEEDS: Readonly<Record<string, () => string | undefined>> = {
  "test/release/engine/python.test.ts": () =>
    which("go") ? undefined : "no Go, with which the toolchain for Python is built",
  "test/gate/explain.test.ts": needsWorld,
  "test/full/own-world/explain-labs.test.ts": needsWorld,
  "test/full/own-world/explain-package.test.ts": needsWorld,
  "test/full/own-world/explain-causes.test.ts": needsWorld,
  "test/full/own-world/online.test.ts": needsWorld,
  "test/full/own-world/world.test.ts": needsWorld,
  "test/release/own-project/template-of-1.2.test.ts": needsHistory,
  "test/release/own-project/template-of-1.5.test.ts": needsHistory,
  "test/full/released/newest.test.ts": needsHistory,
  "test/release/released/older.test.ts": needsHistory,
};

/** Expands stage names and file patterns into a list of tool stages and test files. */
export function expandStages(selected: readonly string[]): string[] {
  const patterns = selected
    .filter((each) => !(each in TOOL_STAGES))
    .flatMap((each) => STAGE_FILE_PATTERNS[each] ?? each);
  const files = globSync(patterns).map((file) => relative("", file));
  return [...new Set([...selected.filter((each) => each in TOOL_STAGES), ...files])];
}

/**
 * Groups test files into suites, sorted longest first so that all lanes finish at about the same
 * time. A suite that was never measured is assumed to be the longest.
 */
export function suitesOf(selected: readonly string[], durations: Durations): Suite[] {
  const files = selected.toSorted((a, b) => basename(a).localeCompare(basename(b), "en"));
  const seconds = (suite: Suite) =>
    suite.files.reduce((total, file) => total + (durations(file) ?? Infinity), 0);
  return [...new Set(files.map(suiteOf))]
    .map((name) => ({ name, files: files.filter((file) => suiteOf(file) === name) }))
    .sort((a, b) => seconds(b) - seconds(a));
}

/**
 * Returns the name of a test file's suite. Files that share an environment form one suite, and
 * every other file is a suite by itself.
 */
function suiteOf(file: string): string {
  const folder = basename(dirname(file));
  return SHARED_ENVIRONMENT_FOLDERS.includes(folder) ? folder : file;
}

/**
 * Divides the unit test files into `count` suites of about equal duration. A process per file would
 * be slower, because most files run faster than a process starts.
 */
export function splitUnitTests(
  files: readonly string[],
  count: number,
  durations: Durations,
): Suite[] {
  const shares = equalShares(files, Math.min(count, files.length), (file) => durations(file) || 1);
  return shares.map((share, index) => ({
    name: `unit ${index + 1}/${shares.length}`,
    files: share.sort(),
  }));
}

/**
 * Returns a failed result for a test file that cannot run on this machine, or undefined if it can
 * run. Call this only after the toolchain setup, which chooses the engine and may install Go.
 */
export function unmetRequirementResult(name: string): Result | undefined {
  const reason = NEEDS[name]?.();
  if (reason === undefined) return undefined;
  return { name, seconds: 0, passed: 0, failures: [{ title: `${name} cannot run here`, reason }] };
}

import { spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { basename, dirname } from "node:path";
import { which } from "../../toolchain/run.ts";
import { RELEASES } from "../support/released/releases.ts";
import { canMakeWorld } from "../support/world.ts";
import { FILES_OF, SHARING } from "./tiers.ts";

/** Test files that run in one process, in this order. */
export interface Suite {
  readonly name: string;
  readonly files: readonly string[];
}

const needsWorld = () => (canMakeWorld() ? undefined : "it starts an engine of its own, as root");

/** What some files need, which not every machine or clone has. */
const NEEDS: Readonly<Record<string, () => string | undefined>> = {
  "test/full/integration/python.test.ts": () =>
    which("go") ? undefined : "no Go, with which the toolchain for Python is built",
  "test/gate/online.test.ts": needsWorld,
  "test/gate/explain.test.ts": needsWorld,
  "test/full/integration/explain-labs.test.ts": needsWorld,
  "test/full/released/released.test.ts": () =>
    spawnSync("git", ["merge-base", ...RELEASES.map(({ commit }) => commit)]).status === 0
      ? undefined
      : "this clone lacks the history (git fetch --unshallow)",
};

/** The suites of stages, files and patterns of files. */
export function suitesOf(selected: readonly string[]): Suite[] {
  const found = globSync(selected.flatMap((each) => FILES_OF[each] ?? each));
  const files = found.filter(canRun).sort((a, b) => basename(a).localeCompare(basename(b), "en"));
  return [...new Set(files.map(suiteOf))].map((name) => ({
    name,
    files: files.filter((file) => suiteOf(file) === name),
  }));
}

/** A file runs alone, except unit tests and those that share an environment. */
function suiteOf(file: string): string {
  const folder = basename(dirname(file));
  return folder === "unit" || SHARING.includes(folder) ? folder : file;
}

function canRun(file: string): boolean {
  const missing = NEEDS[file]?.();
  if (missing !== undefined) console.log(`${file} skipped: ${missing}`);
  return missing === undefined;
}

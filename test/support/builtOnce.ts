import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { scratchFolder } from "./workshop.ts";

let ownFolder: string | undefined;

/**
 * Returns the folder of the fixtures that all lanes of a run share. Without the runner, each process
 * has a folder of its own.
 */
function fixturesFolder(): string {
  if (process.env.TEST_FIXTURES) return process.env.TEST_FIXTURES;
  ownFolder ??= scratchFolder();
  return ownFolder;
}

/**
 * Builds the fixture `name` once for the whole run, and returns the result of `build`, which must
 * survive JSON. `build` gets an empty folder for the fixture's files. Tests copy or read these files,
 * and never change them. After a failed build, the next caller builds again.
 */
export async function builtOnce<Result>(
  name: string,
  build: (folder: string) => Promise<Result>,
): Promise<Result> {
  const folder = join(fixturesFolder(), name);
  const resultFile = `${folder}.json`;
  while (!existsSync(resultFile)) {
    if (claim(folder)) await buildInto(folder, resultFile, build);
    else await setTimeout(200);
  }
  return JSON.parse(readFileSync(resultFile, "utf8"));
}

/** Creates the folder, and returns false if another caller has created the folder first. */
function claim(folder: string): boolean {
  try {
    mkdirSync(folder);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

async function buildInto(
  folder: string,
  resultFile: string,
  build: (folder: string) => Promise<unknown>,
): Promise<void> {
  try {
    // Another lane must never read half a result.
    writeFileSync(`${resultFile}.new`, JSON.stringify(await build(folder)));
    renameSync(`${resultFile}.new`, resultFile);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}

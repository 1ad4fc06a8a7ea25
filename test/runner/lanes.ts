import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CHECKOUT_DATA_FOLDER } from "../../toolchain/environment.ts";
import { makeWorld, type World } from "../support/world.ts";
import { buildImagesOf } from "./images.ts";
import { type Run, runSuite, type SuiteSetting } from "./mocha.ts";
import type { Suite } from "./suites.ts";

/** Runs a suite with its output in a log file, and prints the whole log if a test has failed. */
async function runQuietly(suite: Suite, run: Run, place: SuiteSetting): Promise<void> {
  const { logFolder = join(CHECKOUT_DATA_FOLDER, "test-logs") } = run;
  mkdirSync(logFolder, { recursive: true });
  const log = join(logFolder, `${suite.name.replaceAll(/\W+/g, "-")}.log`);
  const { failures } = await runSuite(suite, run, { ...place, log });
  if (failures.length > 0) console.log(`\n${log}:\n${readFileSync(log, "utf8")}`);
}

/**
 * Runs suites in parallel, with one lane per entry of `places`. Each lane takes the next suite in
 * the list as soon as the lane is free. A file that runs alone prints each of its tests.
 */
export async function runInLanes(
  suites: readonly Suite[],
  places: readonly SuiteSetting[],
  run: Run,
): Promise<void> {
  const waiting = [...suites];
  const isSingleFile = suites.flatMap(({ files }) => files).length === 1;
  const runOne = isSingleFile ? runSuite : runQuietly;
  const work = async (place: SuiteSetting): Promise<void> => {
    for (let suite = waiting.shift(); suite && !run.signal.aborted; suite = waiting.shift())
      await runOne(suite, run, place);
  };
  await Promise.all(places.map(work));
}

/**
 * Runs suites in parallel, with a world for each lane. No lane uses this machine's engine, because
 * only a world keeps the tests' packets off the machine's network.
 */
export async function runInWorlds(
  suites: readonly Suite[],
  lanes: number,
  run: Run,
): Promise<void> {
  await buildImagesOf(suites.flatMap(({ files }) => files));
  const worlds: World[] = [];
  while (worlds.length < Math.min(lanes, suites.length)) worlds.push(await makeWorld());
  await runInLanes(suites, worlds, run);
  for (const world of worlds) world.remove();
}

import { bringImages } from "../support/images/bring.ts";
import { makeWorld } from "../support/world.ts";
import { showTimed, timed } from "./count.ts";
import { type Run, runSuite, type SuiteSetting } from "./mocha.ts";
import type { Suite } from "./suites.ts";

/**
 * The minimum number of suites for which prebuilding all images pays off. With fewer suites, it
 * costs more time than it saves.
 */
const MANY = 4;

/**
 * Runs suites in parallel, with one lane per entry of `places`. Each lane takes the next suite in
 * the list as soon as it is free.
 */
export async function runInLanes(
  suites: readonly Suite[],
  places: readonly SuiteSetting[],
  run: Run,
): Promise<void> {
  const waiting = [...suites];
  const print = places.length > 1 ? console.log : undefined;
  const work = async (place: SuiteSetting, index: number): Promise<void> => {
    for (let suite = waiting.shift(); suite && !run.signal.aborted; suite = waiting.shift()) {
      console.log(`lane ${index + 1}: ${suite.name} started`);
      const result = await timed(suite.name, runSuite(suite, run, { ...place, print }));
      console.log(
        `lane ${index + 1}: ${run.signal.aborted ? `${suite.name} interrupted` : showTimed(result)}`,
      );
    }
  };
  await Promise.all(places.map(work));
}

/**
 * Runs suites in parallel, with a separate Docker engine for each lane. The last lane uses this
 * machine's engine, and every other lane starts a private engine in separate namespaces.
 */
export async function runOnSeparateEngines(
  suites: readonly Suite[],
  lanes: number,
  run: Run,
): Promise<void> {
  // Build the images once on this machine's engine. Each lane's engine starts with those image
  // layers, and would otherwise install the same packages again.
  if (lanes > 1 && suites.length >= MANY)
    await bringImages(["node13", "node", "box", "web", "nginx", "redis"]);
  const worlds = [];
  while (worlds.length < Math.min(lanes, suites.length) - 1) worlds.push(await makeWorld());
  await runInLanes(suites, [...worlds, {}], run);
  for (const world of worlds) world.remove();
}

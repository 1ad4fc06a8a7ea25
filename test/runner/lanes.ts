import { bringImages } from "../support/images/bring.ts";
import { makeWorld } from "../support/world.ts";
import { showTimed, timed } from "./count.ts";
import { type Run, runSuite, type SuiteSetting } from "./mocha.ts";
import type { Suite } from "./suites.ts";

/** For fewer suites, it takes longer to build the images of all than it saves. */
const MANY = 4;

/** Runs suites in their order, each in the next place that is free. */
export async function inLanes(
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
 * The same with an engine per lane. The last lane has this machine's, and each other one a world.
 */
export async function onEngines(suites: readonly Suite[], lanes: number, run: Run): Promise<void> {
  // The engines of all lanes begin with this one's layers, and would otherwise each install the
  // same packages.
  if (lanes > 1 && suites.length >= MANY)
    await bringImages(["node13", "node", "box", "web", "nginx", "redis"]);
  const worlds = [];
  while (worlds.length < Math.min(lanes, suites.length) - 1) worlds.push(await makeWorld());
  await inLanes(suites, [...worlds, {}], run);
  for (const world of worlds) world.remove();
}

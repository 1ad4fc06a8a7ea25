import { bringImages } from "../support/images/bring.ts";
import { makeWorld, type World } from "../support/world.ts";
import { type Result, show, timed } from "./count.ts";
import { type Run, runSuite } from "./mocha.ts";
import type { Suite } from "./suites.ts";
import { SHARING } from "./tiers.ts";

/** Slow suites, the slowest first: they start first, so that the lanes end at the same time. */
const LONG = [
  "faults/swarm",
  "full/released/released",
  "overlay",
  "later",
  "releases",
  "single-host",
  "faults/overlay",
  "overlay-repair",
  "without-docker",
  "fresh",
  "gone",
  "swarm",
  "swarm-managers",
  "etcd",
  "faults/runs",
  "own-hosts",
  "quorum",
  "etcd-upgrade",
  "practice-vm",
  "examples",
  "explain-labs",
  "package",
  "explain",
  "labs",
  "container",
  "container-data",
  "recover-state",
  "practice-node",
  "doctor",
  "macvlan",
  "python",
];

/** For fewer suites, it takes longer to build the images of all than it saves. */
const MANY = 4;

function rank({ name }: Suite): number {
  const index = LONG.findIndex(
    (each) => name === each || (!SHARING.includes(each) && name.endsWith(`/${each}.test.ts`)),
  );
  return index === -1 ? LONG.length : index;
}

/**
 * Runs suites in parallel. The first lane has this machine's engine, and does `first` before it takes a suite; each other lane has a
 * world, which is removed when this process exits.
 */
export async function inLanes(
  suites: readonly Suite[],
  lanes: number,
  run: Run,
  first: () => Promise<Result[]>,
): Promise<Result[]> {
  // The engines of all lanes begin with this one's layers, and would otherwise each install the same packages.
  if (suites.length >= MANY) await bringImages(["node13", "node", "box", "web", "nginx", "redis"]);
  const worlds: World[] = [];
  while (worlds.length < Math.min(lanes, suites.length) - 1) worlds.push(await makeWorld());

  const waiting = suites.toSorted((a, b) => rank(a) - rank(b));
  const work = async (lane: number, world?: World): Promise<Result[]> => {
    const results = world ? [] : await first();
    for (let suite = waiting.shift(); suite && !run.signal.aborted; suite = waiting.shift()) {
      console.log(`lane ${lane}: ${suite.name} started`);
      const result = await timed(suite.name, runSuite(suite, run, { ...world, buffered: true }));
      console.log(`lane ${lane}: ${suite.name}: ${show(result)} in ${result.seconds.toFixed(1)} s`);
      results.push(result);
    }
    return results;
  };
  return (await Promise.all([...worlds.map((world, index) => work(index + 2, world)), work(1)])).flat();
}

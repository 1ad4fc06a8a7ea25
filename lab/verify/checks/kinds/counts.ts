import { setTimeout } from "node:timers/promises";
import { PATIENCE_SEC } from "../../../hosts/ping.ts";
import { fetchPages, PAGE_SEC } from "../fetchPages.ts";
import { addressOf } from "../from.ts";
import { checkKind } from "../kind.ts";

/** Timeout of a visit, which may have to queue behind all others. */
const VISIT_SEC = 5 * PATIENCE_SEC;
/** Pause between two visits, to detect other visitors. */
const LOOK_MS = 500;
/**
 * Rounds with a gap before the counter is blamed: a brief visitor, such as another check, also
 * causes one.
 */
const ROUNDS = 3;

export default checkKind("counts", {
  how: "many visits are made at once, and every number in the answers must be there exactly once; none may be missing, unless others visit at the same time",
  mayBe:
    "a port that leads nowhere, a back end that cannot be reached, or an increment that is not atomic",
  runsAlone: true,
  async probe({ from = "host", to, port, requests }, sessions, signal, slowness) {
    const url = `http://${await addressOf(sessions, to)}:${port}/`;
    const visit: Visit = async (count, patienceSec = PAGE_SEC) => {
      const pages =
        (await fetchPages(
          sessions,
          { from, url, count, timeoutSec: patienceSec * slowness },
          signal,
        )) ?? "";
      return [...pages.matchAll(/seen (\d+) times/g)].map(([, hit]) => Number(hit));
    };
    // A server that cannot answer would queue all visits, and work through them long after this
    // check.
    if ((await visit(1)).length === 0) return { passed: false, actual: `no count at ${url}` };
    for (let round = 1; ; round += 1) {
      const hits = await visit(requests, VISIT_SEC);
      if (hits.length < requests)
        return { passed: false, actual: `${hits.length} of ${requests} visits answered` };
      const [least, most] = [Math.min(...hits), Math.max(...hits)];
      const distinct = new Set(hits).size;
      const actual = `${distinct} different numbers from ${least} to ${most}`;
      if (distinct < requests || most - least === requests - 1)
        return { passed: distinct === requests, actual };
      const isDoubled = hits.every((hit) => (hit - least) % 2 === 0);
      if (!isDoubled && (await isVisited(visit, signal)))
        return { passed: true, actual: `${actual}, between those of other visitors` };
      if (round === ROUNDS) return { passed: false, actual };
    }
  },
});

/** Makes this many visits at once, and returns the numbers of those that are answered. */
type Visit = (count: number, timeoutSec?: number) => Promise<number[]>;

/** Whether others visit the page: numbers are missing between two visits. */
async function isVisited(visit: Visit, signal: AbortSignal): Promise<boolean> {
  const [first] = await visit(1);
  await setTimeout(LOOK_MS, undefined, { signal });
  const [second] = await visit(1);
  return first !== undefined && second !== undefined && second > first + 1;
}

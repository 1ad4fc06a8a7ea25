import { setTimeout } from "node:timers/promises";
import { PAGE_TIMEOUT_SEC } from "../../../../components/reachability/index.ts";
import { PATIENCE_SEC } from "../../../hosts/ping.ts";
import { fetchPages } from "../fetchPages.ts";
import { addressOf } from "../from.ts";
import { checkKind } from "../kind.ts";

/** Timeout of one visit to the hit counter. The visit may wait behind all the parallel visits. */
const VISIT_SEC = 5 * PATIENCE_SEC;
/** The pause between the two test visits that detect whether other clients use the hit counter. */
const PAUSE_MS = 500;
/**
 * The check fails only after this many rounds have had a gap in the hit counter's numbers. A single
 * gap may come from a brief visitor, such as another check.
 */
const ROUNDS = 3;

export default checkKind("counts", {
  how:
    "many visits are made in parallel, and each must get a different count; " +
    "no count may be skipped, unless other clients visit at the same time",
  mayBe:
    "a port with no service behind it, an unreachable back end, or an increment that is not atomic",
  runsAlone: true,
  async probe({ from = "host", to, port, requests }, sessions, signal, slowness) {
    const url = `http://${await addressOf(sessions, to)}:${port}/`;
    const visit: Visit = async (count, timeoutSec = PAGE_TIMEOUT_SEC) => {
      const batch = { from, url, count, timeoutSec: timeoutSec * slowness };
      const pages = (await fetchPages(sessions, batch, signal)) ?? "";
      return [...pages.matchAll(/seen (\d+) times/g)].map(([, hit]) => Number(hit));
    };
    // Send a single HTTP request to the hit counter first. A web server that cannot respond would
    // queue all the parallel requests, and still be processing them long after this check has
    // ended.
    if ((await visit(1)).length === 0) return { passed: false, actual: `no count at ${url}` };
    for (let round = 1; ; round += 1) {
      const hits = await visit(requests, VISIT_SEC);
      if (hits.length < requests)
        return { passed: false, actual: `${hits.length} of ${requests} visits answered` };
      const least = Math.min(...hits);
      const most = Math.max(...hits);
      const distinct = new Set(hits).size;
      const actual = `${distinct} different numbers from ${least} to ${most}`;
      if (distinct < requests || most - least === requests - 1)
        return { passed: distinct === requests, actual };
      const isDoubled = hits.every((hit) => (hit - least) % 2 === 0);
      if (!isDoubled && (await hasOtherVisitors(visit, signal)))
        return { passed: true, actual: `${actual}, between those of other visitors` };
      if (round === ROUNDS) return { passed: false, actual };
    }
  },
});

/** Visits the hit counter `count` times in parallel, and returns the number in each response. */
type Visit = (count: number, timeoutSec?: number) => Promise<number[]>;

/** True if other clients use the hit counter, which then skips numbers between two test visits. */
async function hasOtherVisitors(visit: Visit, signal: AbortSignal): Promise<boolean> {
  const [first] = await visit(1);
  await setTimeout(PAUSE_MS, undefined, { signal });
  const [second] = await visit(1);
  return first !== undefined && second !== undefined && second > first + 1;
}

import { setTimeout } from "node:timers/promises";
import * as z from "zod";
import { fetchPage } from "../fetchPage.ts";
import { Target } from "../fields.ts";
import { addressOf, PATIENCE_SEC } from "../from.ts";
import { checkKind } from "../kind.ts";

/** Timeout of a visit, which may have to queue behind all others. */
const VISIT_MS = 5 * PATIENCE_SEC * 1_000;
/** Pause between two visits, to detect other visitors. */
const LOOK_MS = 500;
/** Rounds with a gap before the counter is blamed: a brief visitor, such as another check, also causes one. */
const ROUNDS = 3;

const fields = {
  to: Target,
  port: z.int(),
  /** How many GETs are made at once; the numbers answered must be that many, without a gap unless others visit, too. */
  requests: z.int(),
};

export default checkKind("counts", fields, {
  how: "many visits are made at once, and every number in the answers must be there exactly once; none may be missing, unless others visit at the same time",
  mayBe: "a port that leads nowhere, a back end that cannot be reached, or an increment that is not atomic",
  runsAlone: true,
  async probe({ to, port, requests }, sessions, signal) {
    const url = `http://${await addressOf(sessions, to)}:${port}/`;
    // A server that cannot answer would queue all visits, and work through them long after this check.
    if (Number.isNaN(await visit(url, signal))) return { passed: false, actual: `no count at ${url}` };
    for (let round = 1; ; round += 1) {
      const hits = await Promise.all(Array.from({ length: requests }, () => visit(url, signal, VISIT_MS)));
      const answered = hits.filter((hit) => !Number.isNaN(hit)).length;
      if (answered < requests) return { passed: false, actual: `${answered} of ${requests} visits answered` };
      const [least, most] = [Math.min(...hits), Math.max(...hits)];
      const distinct = new Set(hits).size;
      const actual = `${distinct} different numbers from ${least} to ${most}`;
      if (distinct < requests || most - least === requests - 1) return { passed: distinct === requests, actual };
      const isDoubled = hits.every((hit) => (hit - least) % 2 === 0);
      if (!isDoubled && (await isVisited(url, signal)))
        return { passed: true, actual: `${actual}, between those of other visitors` };
      if (round === ROUNDS) return { passed: false, actual };
    }
  },
});

/** The number that a visit gets; NaN without an answer. */
const visit = async (url: string, signal: AbortSignal, timeoutMs?: number): Promise<number> =>
  Number(/seen (\d+) times/.exec((await fetchPage(url, signal, timeoutMs)) ?? "")?.[1] ?? Number.NaN);

/** Whether others visit the page: numbers are missing between two visits. */
async function isVisited(url: string, signal: AbortSignal): Promise<boolean> {
  const first = await visit(url, signal);
  await setTimeout(LOOK_MS, undefined, { signal });
  return (await visit(url, signal)) > first + 1;
}

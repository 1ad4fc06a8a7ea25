import { judgeAtAGlance, resemblesServer } from "../../container/life.ts";
import type { Outcome } from "../../container/release.ts";
import type { InspectedContainer } from "../../lib/util/inspected.ts";
import { quoteIfNeeded } from "../../lib/util/quote.ts";

/**
 * Looks at every container once more, because a service may have died while the update waited for
 * another service. A container that has failed fails the update by itself. Returns warnings.
 */
export async function takeLastLook(outcomes: readonly Outcome[]): Promise<string[]> {
  const lookAtAll = () => Promise.all(outcomes.map(({ recheck }) => recheck()));
  const first = await lookAtAll();
  const hasWaited = first.some(({ state }) => state === "recovered");
  const last = hasWaited ? await lookAtAll() : first;
  return outcomes.flatMap((outcome, index) => doubtAbout(outcome, last[index]?.found) ?? []);
}

function doubtAbout(
  { life, isStarted }: Outcome,
  found: InspectedContainer | undefined,
): string | undefined {
  if (!found || !isStarted) return undefined;
  const name = found.Name.slice(1);
  const verdict = judgeAtAGlance(life, found);
  if (verdict === "unsteady")
    return `${name} runs, but has crashed during this update; see docker logs ${quoteIfNeeded(name)}`;
  if (verdict !== "completed" || !resemblesServer(life, found)) return undefined;
  return (
    `${name} has exited with code 0, and counts as a finished task. ` +
    "If the service must keep running, set restart: unless-stopped"
  );
}

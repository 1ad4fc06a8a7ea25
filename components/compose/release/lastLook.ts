import type { Outcome } from "../../container/declare/release.ts";
import { hasCrashedInUpdate, judgeAtAGlance, resemblesServer } from "../../container/watch/life.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
import type { Outcomes } from "./outcomes.ts";

/**
 * Looks at every container once more, because a service may have died while the update waited for
 * another service. A container that has failed fails the update by itself. Returns the outcomes
 * with `latest`.
 */
export async function takeLastLook(outcomes: Outcomes): Promise<Outcomes> {
  const all = [...outcomes.values()].flat();
  const lookAtAll = () => Promise.all(all.map(({ recheck }) => recheck()));
  const first = await lookAtAll();
  const hasWaited = first.some(({ state }) => state === "recovered");
  const last = hasWaited ? await lookAtAll() : first;
  const withLatest = (outcome: Outcome) => ({
    ...outcome,
    latest: last[all.indexOf(outcome)]?.found,
  });
  return new Map([...outcomes].map(([service, replicas]) => [service, replicas.map(withLatest)]));
}

/** Returns a warning for each container that has passed the last look, but may not be well. */
export const doubtsAbout = (outcomes: Outcomes): string[] =>
  [...outcomes.values()].flat().flatMap((outcome) => doubtAbout(outcome) ?? []);

function doubtAbout({ life, isStarted, former, latest: found }: Outcome): string | undefined {
  if (!found) return undefined;
  const name = found.Name.slice(1);
  const verdict = judgeAtAGlance(life, found);
  const hasCrashed = isStarted
    ? verdict === "unsteady"
    : former !== undefined && hasCrashedInUpdate(found, former);
  if (hasCrashed && verdict !== "completed")
    return `${name} runs, but has crashed during this update; see docker logs ${quoteIfNeeded(name)}`;
  if (!isStarted || verdict !== "completed" || !resemblesServer(life, found)) return undefined;
  return (
    `${name} has exited with code 0, and counts as a finished task. ` +
    "If the service must keep running, set restart: unless-stopped"
  );
}

import { secondsOf } from "../../container/args/healthProbes.ts";
import { isDown, type Verdict } from "../../container/watch/life.ts";
import type { Service } from "../model/types.ts";
import type { PlannedService } from "../plan/types.ts";

// Decides in which order an update replaces the replicas of a service.

/** A replica that is `unwell` runs, but may not answer. */
export type Condition = "down" | "unwell" | "serving";

export function conditionOf(verdict: Verdict): Condition {
  if (isDown(verdict) || verdict === "completed") return "down";
  return verdict === "serving" ? "serving" : "unwell";
}

export const takesTurns = ({ containers, life, declared }: PlannedService): boolean =>
  containers.length > 1 && life.kind !== "job" && parallelismOf(declared) !== 0;

export const parallelismOf = ({ deploy }: Service): number =>
  deploy?.update_config?.parallelism ?? 1;

/**
 * Groups the replicas into turns. The replicas that are down have nothing to lose, so they go first
 * and together. The serving replicas go last, and no turn has all replicas of a running service.
 */
export function planTurns(
  conditions: ReadonlyMap<string, Condition>,
  parallelism: number,
): string[][] {
  const having = (wanted: Condition) =>
    [...conditions.keys()].filter((name) => conditions.get(name) === wanted);
  const size = Math.max(1, Math.min(parallelism, conditions.size - 1));
  const turns = [having("down")];
  for (const names of [having("unwell"), having("serving")]) {
    while (names.length > 0) turns.push(names.splice(0, size));
  }
  return turns.filter((turn) => turn.length > 0);
}

/** Without a health check, only time shows whether a new version crashes while it loads. */
const UNCHECKED_MONITOR = "5s";

/** Returns how long the new replicas of a turn must keep serving before the next turn begins. */
export function pauseSecOf({ deploy }: Service, hasHealthcheck: boolean): number {
  const { delay = "0s", monitor = hasHealthcheck ? "0s" : UNCHECKED_MONITOR } =
    deploy?.update_config ?? {};
  return Math.max(secondsOf(delay), secondsOf(monitor));
}

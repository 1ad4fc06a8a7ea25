import type { Outcome } from "../../container/declare/release.ts";
import { judgeAtAGlance } from "../../container/watch/life.ts";
import { networkKeysOf } from "../model/services.ts";
import type { PlannedService } from "../plan/types.ts";
import { takesTurns } from "./turns.ts";

/** Why a service that serves now will be down for a while. */
export type Outage = "new network" | "replaced";

/**
 * Tells from a preview's outcomes whether the update interrupts a service. `networkNames` has the
 * name for each key, or undefined for a network that the update creates or replaces.
 */
export function outageOf(
  service: PlannedService,
  replicas: readonly Pick<Outcome, "id" | "former">[],
  networkNames: ReadonlyMap<string, string | undefined>,
): Outage | undefined {
  const serving = replicas.filter(
    ({ former }) => judgeAtAGlance(service.life, former) === "serving",
  );
  if (serving.length === 0 || serving.some(({ id, former }) => id === former?.Id)) return undefined;

  const before = Object.keys(serving[0]?.former?.NetworkSettings.Networks ?? {});
  const after = networkKeysOf(service.declared).map((key) => networkNames.get(key) ?? "");
  const leaves = before.some((name) => !after.includes(name));
  const joins = after.some((name) => !before.includes(name));
  // Taking turns does not help, because a replica on the new network is cut off from its peers.
  if (leaves && joins) return "new network";
  return takesTurns(service) ? undefined : "replaced";
}

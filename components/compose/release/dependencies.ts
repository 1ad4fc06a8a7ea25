import type { Outcome } from "../../container/declare/release.ts";
import { judgeAtAGlance } from "../../container/watch/life.ts";
import { replicasOf, runningServices } from "../model/services.ts";
import type { ComposeModel } from "../model/types.ts";
import type { PlannedService } from "../plan/types.ts";

function allDependenciesOf({ services }: ComposeModel, name: string): string[] {
  const found = new Set([name]);
  for (const each of found) {
    for (const dependency of Object.keys(services[each]?.depends_on ?? {})) found.add(dependency);
  }
  return [...found].slice(1);
}

/**
 * Returns the services for which a crashing service may be waiting. A service without `depends_on`
 * may need any service that does not depend on it.
 */
export function possibleDependenciesOf(model: ComposeModel, name: string): string[] {
  const declared = allDependenciesOf(model, name);
  if (declared.length > 0) return declared;
  return runningServices(model)
    .map(([other]) => other)
    .filter((other) => other !== name && !allDependenciesOf(model, other).includes(name));
}

/** A container without a health check may still be loading if this update has started it. */
export async function isSurelyHealthy({ engine, id, isStarted, life }: Outcome): Promise<boolean> {
  const found = id === undefined ? undefined : await engine?.inspect(id);
  const verdict = judgeAtAGlance(life, found);
  if (verdict === "completed") return true;
  return verdict === "serving" && (found?.State.Health !== undefined || !isStarted);
}

/**
 * Returns the reason, if any, why an update succeeds although the service is no longer ready.
 * `cutOff` are the services on the hosts that the update leaves out.
 */
export function excuseOf(
  model: ComposeModel,
  { name, life }: PlannedService,
  cutOff: readonly string[] = [],
): string | undefined {
  if (life.isOptional) return "its dependents have required: false";
  const missing = possibleDependenciesOf(model, name).find((other) => cutOff.includes(other));
  if (missing !== undefined) return `the host of ${missing} is away`;
  // Moving or restoring data takes an update without the database.
  const absent = allDependenciesOf(model, name).find(
    (other) => replicasOf(model.services[other] ?? {}) === 0,
  );
  return absent && `its dependency ${absent} has no replica`;
}

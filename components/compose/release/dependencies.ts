import type { Outcome } from "../../container/release.ts";
import { hasCompleted } from "../../container/wait.ts";
import { runningServices } from "../model/services.ts";
import type { ComposeModel } from "../model/types.ts";
import { conditionOf } from "./turns.ts";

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
export async function isSurelyHealthy({ engine, id, isStarted }: Outcome): Promise<boolean> {
  const found = id === undefined ? undefined : await engine?.inspect(id);
  if (!found) return false;
  if (hasCompleted(found)) return true;
  return conditionOf(found) === "serving" && (found.State.Health !== undefined || !isStarted);
}

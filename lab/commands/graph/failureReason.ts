import { quoteIfNeeded } from "../../../components/internal/index.ts";
import type { Model, State } from "../../teach/picture/model.ts";

/**
 * The maximum number of faulty objects or failed checks to list by name in the failure message of
 * `lab graph --live`. The rest are only counted.
 */
const MAX_NAMED = 5;

const isFaulty = ({ state }: { readonly state: State }): boolean =>
  state !== "up" && state !== "unknown";

/**
 * Explains why `lab graph --live` exits with 1. Returns undefined if every check passes and every
 * inspected object matches the Pulumi state.
 */
export function failureReason(environment: string, model: Model): string | undefined {
  const faultyObjects = [...model.nodes, ...model.links]
    .filter(isFaulty)
    .map(({ id, state }) => `${id} is ${state}`);
  const failedChecks = model.checks.filter(({ passed }) => !passed).map(({ id }) => id);
  if (faultyObjects.length === 0 && failedChecks.length === 0) return undefined;

  const lines = [`Exit code 1: the environment ${environment} differs from its state.`];
  if (faultyObjects.length > 0) lines.push(`Objects: ${shortList(faultyObjects)}`);
  if (failedChecks.length > 0) lines.push(`Failed checks: ${shortList(failedChecks)}`);
  const [firstCheck] = failedChecks;
  if (firstCheck === undefined) lines.push(`Details: npx lab inspect ${environment}`);
  else lines.push(`Details: npx lab explain ${environment} ${quoteIfNeeded(firstCheck)}`);
  return lines.join("\n");
}

function shortList(items: readonly string[]): string {
  const named = items.slice(0, MAX_NAMED).join(", ");
  return items.length > MAX_NAMED ? `${named}, and ${items.length - MAX_NAMED} more` : named;
}

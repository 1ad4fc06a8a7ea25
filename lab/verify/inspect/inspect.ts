import type { Outputs } from "../declared/outputs.ts";
import { contextOf } from "../findings/context.ts";
import { type InspectedHost, inspectHost } from "./look.ts";

export function inspect(environment: string, outputs: Outputs): Promise<InspectedHost[]> {
  const { here, hosts } = contextOf(environment, outputs);
  return Promise.all(
    [...new Set([here, ...hosts])].map((host) => inspectHost(environment, outputs, host)),
  );
}

/**
 * Returns the exit code of `lab inspect`: 0 if all hosts match the Pulumi state, 1 if a host
 * differs from the state, and 2 if a host could not be inspected.
 */
export function inspectExitCode(
  found: readonly Pick<InspectedHost, "seen" | "missing" | "unexpected" | "undeclared">[],
): 0 | 1 | 2 {
  if (found.some(({ seen }) => !seen)) return 2;
  const hasDrift = found.some(
    ({ missing, unexpected, undeclared }) => [...missing, ...unexpected, ...undeclared].length > 0,
  );
  return hasDrift ? 1 : 0;
}

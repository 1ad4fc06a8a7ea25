import * as pulumi from "@pulumi/pulumi";
import { logError, logWarning } from "./log.ts";
import { perRun, refusal } from "./sdk.ts";

// Code shared by the drift probes of host scripts and the drift probes of containers.

function probesSetting(): "true" | "false" | "strict" {
  return (
    new pulumi.Config("dockernet").get("probes", { allowedValues: ["true", "false", "strict"] }) ??
    "true"
  );
}

/** Returns true unless the setting `dockernet:probes` turns drift probes off. */
export const probesOn = (): boolean => probesSetting() !== "false";

/**
 * How long a drift probe waits for a host's first response, and a preview for each further result.
 * Together with ssh's startup, the wait for a silent host stays below 10 s.
 */
export const FIRST_RESPONSE_TIMEOUT_MS = 9_000;

export const probeRunState = perRun(() => ({
  /**
   * The number of host scripts that have run so far in this update. Each script may have made the
   * result of an earlier drift probe out of date.
   */
  changes: 0,
  warnings: new Set<string>(),
}));

export function noteChange(): void {
  probeRunState().changes += 1;
}

/**
 * Asks a host a question before the answer is needed, beside the drift probes. The returned
 * function resolves to undefined if the question has failed, or if a host script has run since.
 */
export function askEarly<T>(ask: () => Promise<T | undefined>): () => Promise<T | undefined> {
  const { changes } = probeRunState();
  const answer = ask().catch(() => undefined);
  return async () => (probeRunState().changes === changes ? answer : undefined);
}

/**
 * Logs a drift warning, which explains why Pulumi changes a resource although the program has not
 * changed.
 */
export const reportDrift = (reason: string, resource: pulumi.Resource | undefined): Promise<void> =>
  logWarning(`drift: ${reason}`, resource);

const STRICT_FAILURE = "a drift probe gave no result, and dockernet:probes is strict";

/**
 * The error for a drift probe without a result in strict mode. All probes throw the same error
 * object, so that Pulumi prints it only once.
 */
const strictFailure = perRun(() => refusal(STRICT_FAILURE));

/**
 * Reports that a drift probe gave no result. Each `topic` is logged only once, because all
 * resources on an unreachable host fail alike. If `dockernet:probes` is `strict`,
 * this function also throws, because logging an error does not fail a run.
 */
export async function reportUnknown(
  reason: string,
  resource: pulumi.Resource,
  topic = reason,
): Promise<void> {
  const { warnings } = probeRunState();
  const isStrict = probesSetting() === "strict";
  if (!warnings.has(topic)) {
    warnings.add(topic);
    await (isStrict
      ? logError(reason, resource)
      : logWarning(`left unchanged: ${reason}`, resource));
  }
  if (isStrict) throw strictFailure();
}

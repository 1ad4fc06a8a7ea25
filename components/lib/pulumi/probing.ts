import * as pulumi from "@pulumi/pulumi";
import { perRun, withFixedMessage } from "./sdk.ts";

// What the probes of scripts and of containers share.

function probesSetting(): "true" | "false" | "strict" {
  return (
    new pulumi.Config("dockernet").get("probes", { allowedValues: ["true", "false", "strict"] }) ??
    "true"
  );
}

/** Whether a run looks for drift: the setting `dockernet:probes`. */
export const probesOn = (): boolean => probesSetting() !== "false";

/**
 * Time for a host's first answer, and in a preview for all of them. With the start of ssh it stays
 * below 10 s.
 */
export const ANSWER_MS = 9_000;

/** What a run has learned so far. */
export const progress = perRun(() => ({
  /** Number of scripts that have run. Each may have changed the answer to an earlier probe. */
  changes: 0,
  /**
   * Hosts that have not answered since the last change, as `ADDRESS:PORT`, with the error. Nothing
   * waits for them twice.
   */
  silent: new Map<string, string>(),
  warnings: new Set<string>(),
}));

export function noteChange(): void {
  progress().changes += 1;
  progress().silent.clear();
}

/** Says why a preview or an update has a step that the program does not explain. */
export const reportDrift = (reason: string, resource: pulumi.Resource | undefined): Promise<void> =>
  pulumi.log.warn(`drift: ${reason}`, resource);

const STRICT_FAILURE = "a probe cannot tell, and dockernet:probes is strict";

/** Pulumi prints an error's `stack`, and only once, however often it is thrown. */
const strictFailure = perRun(() => {
  const error = withFixedMessage(new pulumi.RunError(STRICT_FAILURE));
  return Object.assign(error, { stack: STRICT_FAILURE });
});

/**
 * Says that a probe has no answer. All resources on a host that is off have the same reason, which
 * is shown once. If probes are strict it also throws, because an error that is only logged does not
 * fail a run.
 */
export async function reportUnknown(reason: string, resource: pulumi.Resource): Promise<void> {
  const { warnings } = progress();
  const isStrict = probesSetting() === "strict";
  if (!warnings.has(reason)) {
    warnings.add(reason);
    await (isStrict
      ? pulumi.log.error(reason, resource)
      : pulumi.log.warn(`left unchanged: ${reason}`, resource));
  }
  if (isStrict) throw strictFailure();
}

import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandOptions } from "./commandProvider.ts";
import { logWarning } from "./log.ts";
import { refusal, valueIfKnown } from "./sdk.ts";
import { veto } from "./veto.ts";

/**
 * Fails the update with `reason`, in the step `NAME-failed`, which is never recorded. Unlike an
 * exception, a step blocks no refresh, no destroy and no update with another target.
 */
export async function failInStep(
  parent: pulumi.Resource,
  name: string,
  condition: string,
  reason: string,
): Promise<void> {
  const options = { ...commandOptions(parent), parent, ...veto(condition, reason) };
  await valueIfKnown(new local.Command(`${name}-failed`, {}, options).urn);
  // Pulumi has skipped the step, and the user must still learn of the failure.
  await logWarning(`the check that ${condition} has failed: ${reason}`, parent);
}

/**
 * Fails a preview or an update with `reason`, unless `--target` skips the step `name`. Unlike
 * {@link failInStep}, this registers no hook, on which the source-built language host of releases
 * up to 1.2.0 would fail even if the step is skipped.
 */
export async function failUnlessSkipped(
  parent: pulumi.Resource,
  name: string,
  reason: string,
): Promise<void> {
  const inputs = { create: "cat; false", stdin: reason, logging: "none" as const };
  const step = new local.Command(name, inputs, { ...commandOptions(parent), parent });
  const echoed = await valueIfKnown(step.stdin);
  // A preview runs no command. But the provider echoes the inputs, unless Pulumi skips the step.
  if (echoed && pulumi.runtime.isDryRun()) throw refusal(reason, parent);
}

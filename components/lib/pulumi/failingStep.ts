import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandOptions } from "./commandProvider.ts";
import { valueIfKnown } from "./sdk.ts";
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
  await pulumi.log.warn(`the check that ${condition} has failed: ${reason}`, parent);
}

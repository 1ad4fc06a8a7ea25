import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";

/** Labels in the Docker provider's form, sorted so that their order never shows as a change. */
export const labelList = (
  labels: Readonly<Record<string, string>>,
): { label: string; value: string }[] =>
  Object.entries(labels)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([label, value]) => ({ label, value }));

/** Like the above, for labels that may be outputs or undefined. */
export const labelInputs = (
  labels: pulumi.Input<Record<string, pulumi.Input<string>>> | undefined,
) => labels && pulumi.output(labels).apply(labelList);

/** Label with a hash of inputs that a refresh reads back changed. */
export const FINGERPRINT = "dockernet.inputs";

/**
 * Adds a label that changes with `inputs`; without any the labels stay as they are. It is for
 * inputs to which the engine adds its own settings, or which the provider reads back in another
 * order: their changes are ignored, and that of the label replaces the object.
 */
export function withFingerprint(
  labels: pulumi.Input<Record<string, pulumi.Input<string>>> | undefined,
  inputs: readonly unknown[],
): pulumi.Input<Record<string, pulumi.Input<string>>> | undefined {
  if (inputs.every((each) => each === undefined)) return labels;
  return pulumi.all([labels ?? {}, pulumi.output(inputs)]).apply(([given, known]) => ({
    ...given,
    [FINGERPRINT]: createHash("sha256").update(JSON.stringify(known)).digest("hex").slice(0, 12),
  }));
}

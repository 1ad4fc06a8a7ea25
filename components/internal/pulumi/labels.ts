import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";

/**
 * Converts labels to the Docker provider's format, sorted so that their order never causes a diff.
 */
export const labelList = (
  labels: Readonly<Record<string, string>>,
): { label: string; value: string }[] =>
  Object.entries(labels)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([label, value]) => ({ label, value }));

/** Works like {@link labelList}, for labels that may be outputs or undefined. */
export const labelInputs = (
  labels: pulumi.Input<Record<string, pulumi.Input<string>>> | undefined,
) => labels && pulumi.output(labels).apply(labelList);

/**
 * The Docker label that stores a hash of those resource inputs that `pulumi refresh` reads back in
 * a different form. A real change to such an input changes the label.
 */
export const FINGERPRINT = "dockernet.inputs";

/**
 * Adds a label with a hash of `inputs`, unless all of the inputs are undefined. Use this for inputs
 * that would show a false diff, because the engine adds its own settings or the provider reads them
 * back in another order. The resource can then ignore changes to these inputs, and a real change
 * replaces the resource through the label.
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

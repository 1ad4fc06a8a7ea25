import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "./sdk.ts";

/**
 * A value that becomes known only once `gate` is known, such as the id of the resource that it
 * belongs to.
 */
export const gated = <T>(value: pulumi.Input<T>, gate: pulumi.Input<unknown>): pulumi.Output<T> =>
  pulumi.all([pulumi.output(value), gate]).apply(([known]) => known) as pulumi.Output<T>;

/**
 * The same for a value that `gate` does not change: a preview shows it, and so announces no
 * replacement of what uses it. It still comes after the gate's step, in which Pulumi finds what a
 * replacement of the gate takes with it. Not for an address, to which a provider would connect in
 * the preview.
 */
export const gatedExceptInPreview = <T>(
  value: pulumi.Input<T>,
  gate: pulumi.Input<unknown>,
): pulumi.Output<T> => gated(value, pulumi.runtime.isDryRun() ? valueIfKnown(gate) : gate);

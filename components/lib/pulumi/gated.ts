import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "./sdk.ts";

/**
 * Returns `value` as an output that becomes known only once `gate` is known. A typical gate is the
 * id of the resource that the value belongs to.
 */
export const gated = <T>(value: pulumi.Input<T>, gate: pulumi.Input<unknown>): pulumi.Output<T> =>
  pulumi.all([pulumi.output(value), gate]).apply(([known]) => known) as pulumi.Output<T>;

/**
 * Works like {@link gated}, except that a preview knows the value even if `gate` is unknown. The
 * preview then does not show the resources that use the value as replaced. Use this only for a
 * value that does not change with the gate, and never for an address, because a provider would
 * connect to the address during the preview.
 *
 * In a preview the value still waits until Pulumi has planned the gate's resource, because that is
 * when Pulumi works out which other resources a replacement of the gate affects.
 */
export const gatedExceptInPreview = <T>(
  value: pulumi.Input<T>,
  gate: pulumi.Input<unknown>,
): pulumi.Output<T> => gated(value, pulumi.runtime.isDryRun() ? valueIfKnown(gate) : gate);

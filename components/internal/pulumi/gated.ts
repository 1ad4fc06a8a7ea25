import * as pulumi from "@pulumi/pulumi";
import { evenIfUnknown, unknown, valueWithUnknowns } from "./sdk.ts";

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
 * A saved plan needs the same dependencies and the same secrecy in the preview as in the update. So
 * the value always depends on the gate, and never takes the gate's secrecy, which a preview may lack.
 */
export function gatedExceptInPreview<T>(
  value: pulumi.Input<T>,
  gate: pulumi.Input<unknown>,
): pulumi.Output<T> {
  const order = pulumi.unsecret(pulumi.output(gate));
  return gated(value, pulumi.runtime.isDryRun() ? evenIfUnknown(order) : order);
}

/**
 * Returns an output that waits for `value`, and is as secret and as known, but that makes no
 * resource depend on the value's sources.
 *
 * Before Pulumi deletes a resource in order to replace it, Pulumi deletes every resource that has a
 * replacing input with such a dependency, even if the value would stay the same. So a replacing
 * input must depend only on what its object lives on.
 */
export function withoutDependencies<T>(value: pulumi.Input<T>): pulumi.Output<T> {
  const output = pulumi.output(value);
  const detached = Promise.all([valueWithUnknowns(output), pulumi.isSecret(output)]).then(
    ([bare, isSecret]) => {
      // With `--continue-on-error`, only the dependency makes Pulumi skip the users of a failed source.
      if (!pulumi.runtime.isDryRun() && pulumi.containsUnknowns(bare)) return output;
      return isSecret ? pulumi.secret(bare) : bare;
    },
  );
  return pulumi.output(detached) as pulumi.Output<T>;
}

export const secretIf = <T>(isSecret: boolean | undefined, value: T): pulumi.Input<T> =>
  isSecret ? (pulumi.secret(value) as pulumi.Input<T>) : value;

/** Stands in a preview for an input that only the update has. A saved plan compares the secrecy. */
export const knownLater = <T>(isSecret = false): pulumi.Output<T> =>
  pulumi.output(secretIf(isSecret, unknown)) as pulumi.Output<T>;

/**
 * Hides a command line from a preview, because another workstation may apply the plan. The command
 * provider would drop a list that is unknown as a whole.
 */
export const wordsKnownLater = (words: readonly string[]): pulumi.Output<string>[] =>
  words.map(() => knownLater());

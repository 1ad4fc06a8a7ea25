import * as pulumi from "@pulumi/pulumi";
import { cliSupports, perRun } from "./sdk.ts";

/**
 * In a preview the SDK sends a `replacementTrigger` that is an output with its dependencies, which
 * a CLI before 3.226 takes for a change. For a promise of that output it sends only the value, as
 * in an update; it stays secret or unknown. This is a transformation because the constructors of
 * resources merge their options, which turns a promise into an output.
 */
export const portableTrigger: pulumi.ResourceTransformation = ({ props, opts }) => {
  if (opts.replacementTrigger === undefined) return undefined;
  void warnIfUnsupported();
  if (!pulumi.Output.isInstance(opts.replacementTrigger)) return undefined;
  return { props, opts: { ...opts, replacementTrigger: Promise.resolve(opts.replacementTrigger) } };
};

/** The SDK sends the option to any CLI, and one that does not know it ignores it silently. */
const warnIfUnsupported = perRun(async (): Promise<void> => {
  if (await cliSupports("replacementTrigger")) return;
  await pulumi.log.warn(
    "this Pulumi CLI ignores replacementTrigger, so a change such as that of an engine's host replaces nothing. " +
      "Upgrade the CLI to 3.212.0 or newer",
  );
});

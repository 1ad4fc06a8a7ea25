import * as pulumi from "@pulumi/pulumi";
import { logWarning } from "./log.ts";
import { cliSupports, perRun } from "./sdk.ts";

/**
 * A transformation that makes `replacementTrigger` work with Pulumi CLIs before 3.226. If the
 * trigger is an output, the SDK sends the output's dependencies in a preview, and these CLIs
 * mistake that for a change. If the output is wrapped in a promise, the SDK sends only the value,
 * as in an update, and the value stays secret or unknown.
 *
 * The wrapping has to happen in a transformation, because resource constructors merge their
 * options, which turns a promise back into an output.
 */
export const portableTrigger: pulumi.ResourceTransformation = ({ props, opts }) => {
  if (opts.replacementTrigger === undefined) return undefined;
  void warnIfUnsupported();
  if (!pulumi.Output.isInstance(opts.replacementTrigger)) return undefined;
  return { props, opts: { ...opts, replacementTrigger: Promise.resolve(opts.replacementTrigger) } };
};

/**
 * Warns once per run if the Pulumi CLI does not support `replacementTrigger`. Such a CLI would
 * ignore the option silently.
 */
const warnIfUnsupported = perRun(async (): Promise<void> => {
  if (await cliSupports("replacementTrigger")) return;
  await logWarning(
    "this Pulumi CLI ignores replacementTrigger, so some changes, such as a new host " +
      "for an engine, do not replace the affected resources. " +
      "Upgrade the CLI to 3.212.0 or newer",
  );
});

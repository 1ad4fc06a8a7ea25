import * as pulumi from "@pulumi/pulumi";
import messages from "@pulumi/pulumi/proto/resource_pb.js";

/**
 * In a preview the SDK sends a `replacementTrigger` that is an output with its dependencies, which a CLI before 3.226 takes for a change.
 * For a promise of that output it sends only the value, as in an update; it stays secret or unknown. This is a transformation because
 * the constructors of resources merge their options, which turns a promise into an output.
 */
export const portableTrigger: pulumi.ResourceTransformation = ({ props, opts }) => {
  if (opts.replacementTrigger === undefined) return undefined;
  warnIfUnsupported();
  if (!pulumi.Output.isInstance(opts.replacementTrigger)) return undefined;
  return { props, opts: { ...opts, replacementTrigger: Promise.resolve(opts.replacementTrigger) } };
};

/** With the Automation API one process runs many programs, each with its own monitor. */
const asked = new WeakSet<object>();

/** The SDK sends the option to any CLI, and one that does not know it ignores it silently. */
function warnIfUnsupported(): void {
  const monitor = pulumi.runtime.getMonitor();
  if (!monitor || asked.has(monitor)) return;
  asked.add(monitor);
  const request = new messages.SupportsFeatureRequest().setId("replacementTrigger");
  monitor.supportsFeature(request, (error, response) => {
    // If the monitor fails, so does the registration of the resource, which reports it.
    if (error || response.getHassupport()) return;
    pulumi.log.warn(
      "this Pulumi CLI ignores replacementTrigger, so changes such as a container's ports or an engine's host replace nothing. " +
        "Upgrade the CLI to 3.212.0 or newer",
    );
  });
}

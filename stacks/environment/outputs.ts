import * as pulumi from "@pulumi/pulumi";
import { recordedState, unknown, valueIfKnown } from "../../components/forLabs.ts";
import { hostRecordOf } from "../settings/hostRecord.ts";
import { RECORD_TYPE, stackOutputs } from "../settings/lastOutputs.ts";
import type { Config } from "../settings/resolved.ts";
import type { Outputs } from "./buildLabs.ts";

// Pulumi prints the stack's outputs after every preview and update, below any error message. The
// outputs `checks` and `topology` have hundreds of lines and would push the error off the screen,
// so this file limits what Pulumi prints.

/**
 * The stack's outputs as returned to Pulumi. In a preview, some are replaced with unknown values.
 */
export type ShownOutputs = {
  readonly [Name in keyof Outputs]?: Outputs[Name] | pulumi.Output<unknown>;
};

const LONG_OUTPUTS = ["checks", "topology"];

/**
 * Returns the outputs for the setting `shortOutputs`. The notes are logged instead (summary.ts),
 * because Pulumi truncates a long output, which would cut off the command in a note.
 */
const shortened = ({ urls, quorum, etcdClients }: Outputs): ShownOutputs => ({
  urls,
  ...(quorum !== undefined && { quorum }),
  ...(etcdClients && { etcdClients }),
});

/**
 * Stores a copy of the stack's outputs, plus the hosts' order and identities (`HostRecord`), in a
 * resource that Pulumi does not print. A failed first `up` leaves the stack without outputs, but
 * the data-loss guards and the `lab` command still need to know the environment's hosts and
 * objects.
 */
class OutputRecord extends pulumi.ComponentResource {
  constructor(name: string, outputs: Outputs, config: Config) {
    super(RECORD_TYPE, name);
    const mark = config.isShipped && { isShipped: true };
    this.registerOutputs({ ...outputs, hostRecord: hostRecordOf(config), ...mark });
  }
}

/**
 * Stores a copy of the stack's outputs in the Pulumi state, and returns the outputs for the program
 * to export. In a preview, long outputs are replaced with unknown values to keep Pulumi's display
 * short.
 */
export async function publishOutputs(
  outputs: Outputs,
  config: Config,
  resources: readonly pulumi.Resource[],
): Promise<ShownOutputs> {
  new OutputRecord("outputs", outputs, config);
  const shown = config.shortOutputs ? shortened(outputs) : outputs;
  const previous = stackOutputs(await recordedState());
  const isFirstUp = previous === undefined;
  // A failed first update must print no URLs. A later update sets the outputs in any case, because
  // after a failure Pulumi would otherwise show the old outputs as deleted.
  if (isFirstUp) await untilReady(resources);
  if (!pulumi.runtime.isDryRun()) return shown;
  // Hide long outputs from the preview by marking them unknown. Pulumi prints one line for an
  // unknown output, or nothing if the stack already has that output, and an update plan accepts any
  // value for an unknown output.
  const hidden = isFirstUp
    ? Object.keys(shown)
    : LONG_OUTPUTS.filter((name) => name in shown || name in previous);
  return {
    ...shown,
    ...Object.fromEntries(hidden.map((name) => [name, pulumi.output(unknown)])),
  };
}

/** Returns a list to which every resource that the program declares after this call is appended. */
export function collectResources(): readonly pulumi.Resource[] {
  const resources: pulumi.Resource[] = [];
  pulumi.runtime.registerStackTransformation(({ resource }) => {
    resources.push(resource);
    return undefined;
  });
  return resources;
}

/**
 * Waits for all resources, and rejects if a resource fails. A resource with `dependsOn` could do
 * the waiting too, but the Pulumi state would then list that resource as a dependent of every other
 * resource, which would block `destroy --target` and `state delete`.
 */
async function untilReady(resources: readonly pulumi.Resource[]): Promise<void> {
  const waits = new Map(resources.map((resource) => [resource, whenReady(resource)]));
  // Attach a handler to every promise now, because Node.js prints a warning when a rejected promise
  // gets its first handler late. A component that rejects its arguments would cause that warning.
  for (const wait of waits.values()) wait.catch(() => undefined);
  // A Pulumi component may declare child resources asynchronously, but always before the
  // component's outputs resolve. Each new child is appended to the list that this loop iterates
  // over, so the loop also waits for those children.
  for (const resource of resources) await (waits.get(resource) ?? whenReady(resource));
}

function whenReady(resource: pulumi.Resource): Promise<unknown> {
  const isCustom = pulumi.CustomResource.isInstance(resource);
  return valueIfKnown(
    isCustom ? resource.id : Object.values(resource).filter(pulumi.Output.isInstance),
  );
}

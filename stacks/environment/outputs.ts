import * as pulumi from "@pulumi/pulumi";
import { recordedState } from "../../components/lib/pulumi/recorded.ts";
import { unknown, valueIfKnown } from "../../components/lib/pulumi/sdk.ts";
import type { HostRecord } from "../settings/hostRecord.ts";
import { RECORD_TYPE, stackOutputs } from "../settings/lastOutputs.ts";
import type { Outputs } from "./buildLabs.ts";

// Pulumi prints the stack's outputs after every preview and update, below any error. `checks` and
// `topology` have over 1000 lines.

/** The stack's outputs, some of which a preview does not know. */
export type ShownOutputs = {
  readonly [Name in keyof Outputs]: Outputs[Name] | pulumi.Output<unknown>;
};

/**
 * A copy of the outputs that Pulumi does not print. A failed first `up` leaves the stack without
 * outputs, but the guards against data loss and the lab command must still know its hosts and
 * objects. The copy also has the record of the hosts.
 */
class OutputRecord extends pulumi.ComponentResource {
  constructor(name: string, outputs: Outputs, hostRecord: HostRecord) {
    super(RECORD_TYPE, name);
    this.registerOutputs({ ...outputs, hostRecord });
  }
}

/** Records the outputs, and returns them in a form that keeps Pulumi's display short. */
export async function publishOutputs(
  outputs: Outputs,
  hostRecord: HostRecord,
  resources: readonly pulumi.Resource[],
): Promise<ShownOutputs> {
  new OutputRecord("outputs", outputs, hostRecord);
  const isFirstUp = stackOutputs(await recordedState()) === undefined;
  if (isFirstUp) await untilReady(resources);
  if (!pulumi.runtime.isDryRun()) return outputs;
  // Pulumi prints one line for an unknown output, or none if the stack has that output already. An
  // update plan accepts any value for it.
  const hidden = isFirstUp ? Object.keys(outputs) : ["checks", "topology"];
  return {
    ...outputs,
    ...Object.fromEntries(hidden.map((name) => [name, pulumi.output(unknown)])),
  };
}

/** A live list of the resources that the program declares from now on. */
export function collectResources(): readonly pulumi.Resource[] {
  const resources: pulumi.Resource[] = [];
  pulumi.runtime.registerStackTransformation(({ resource }) => {
    resources.push(resource);
    return undefined;
  });
  return resources;
}

/**
 * Waits for all resources, and rejects if a resource fails. A resource with `dependsOn` could wait
 * too, but the state would then list it as a dependent of everything, which gets in the way of
 * `destroy --target` and `state delete`.
 */
async function untilReady(resources: readonly pulumi.Resource[]): Promise<void> {
  const waits = new Map(resources.map((resource) => [resource, whenReady(resource)]));
  // Node.js prints a warning for a rejection that gets its first handler late, as that of a
  // component that refuses its arguments.
  for (const wait of waits.values()) wait.catch(() => undefined);
  // A component may declare its children late, but always before its outputs resolve. The loop also
  // reaches those children.
  for (const resource of resources) await (waits.get(resource) ?? whenReady(resource));
}

function whenReady(resource: pulumi.Resource): Promise<unknown> {
  const isCustom = pulumi.CustomResource.isInstance(resource);
  return valueIfKnown(
    isCustom ? resource.id : Object.values(resource).filter(pulumi.Output.isInstance),
  );
}

import * as pulumi from "@pulumi/pulumi";
import {
  previewableOnNewVm,
  REMOTE_ENGINE,
  type RecordedEngine,
  recordedEngines,
} from "../host-access/vm.ts";
import { recordedAs } from "../lib/pulumi/recorded.ts";
import { unknown, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { dockerProviderOf, providerHosts } from "./engineShell.ts";

// Pulumi replaces the objects of an engine along with the engine's VM only from CLI 3.260 on, and
// only within the update that replaces the VM. A replacement trigger also works with older CLIs, and
// after an update that has failed halfway.
//
// The trigger is not among the public options of `RemoteEngine`. Pulumi would delete a replaced
// plain volume or image by its name, which means the successor on the new VM.

/** Keyed by Docker provider. */
export const vmTriggers = new WeakMap<object, pulumi.Output<string>>();

/**
 * Returns a value that changes exactly if the VM has a new id. The first value is `identity`, the
 * trigger of a host without `resource`, so that adding `resource` to a host replaces nothing.
 */
export async function vmTriggerOf(
  name: string,
  parent: pulumi.Resource | undefined,
  vm: pulumi.CustomResource,
  identity: pulumi.Input<string>,
): Promise<pulumi.Output<string>> {
  const id = await valueIfKnown(vm.id);
  if (id === undefined) return pulumi.output(unknown as string);
  // A renamed engine is found by its VM.
  const recorded =
    (await recordedAs<RecordedEngine>(REMOTE_ENGINE, name, parent)) ??
    (await recordedEngines()).find(({ vmId }) => vmId === id);
  if (recorded?.vmId !== undefined && recorded.vmId !== id) return pulumi.output(id);
  const trigger = recorded?.vmTrigger ?? (await valueIfKnown(identity)) ?? id;
  const isSecret = await pulumi.isSecret(pulumi.output(identity));
  return isSecret ? pulumi.secret(trigger) : pulumi.output(trigger);
}

/** Returns the options for a Docker object of `component`, which is to be recreated on a new VM. */
export function replacedWithVm<T extends pulumi.ResourceOptions>(
  component: pulumi.Resource,
  options: T,
): T {
  const provider = options.provider ?? dockerProviderOf(component);
  const trigger = provider && vmTriggers.get(provider);
  if (!trigger) return options;
  return {
    ...pulumi.mergeOptions(options, previewableOnNewVm(providerHosts.get(provider))),
    replacementTrigger: options.replacementTrigger ?? trigger,
  } as T;
}

import * as pulumi from "@pulumi/pulumi";
import { previewableOnNewVm } from "../access/vm.ts";
import { dockerProviderOf, providerHosts } from "./engineShell.ts";

// Pulumi replaces the objects of an engine along with the engine's VM only from CLI 3.260 on, and
// only within the update that replaces the VM. A replacement trigger also works with older CLIs, and
// after an update that has failed halfway.
//
// The trigger is not among the public options of `RemoteEngine`. Pulumi would delete a replaced
// plain volume or image by its name, which means the successor on the new VM.

/** Keyed by Docker provider. */
export const vmTriggers = new WeakMap<object, pulumi.Output<string>>();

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

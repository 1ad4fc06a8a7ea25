import * as pulumi from "@pulumi/pulumi";
import { digest } from "../util/digest.ts";
import { refusal, valueIfKnown } from "./sdk.ts";

/**
 * Returns resource options that fail the run with `reason` if Pulumi decides to create or replace
 * the resource, even in a preview. The failure comes before the old resource is deleted. Any other
 * operation on the resource succeeds, so the program does not have to predict Pulumi's decision.
 * `key` must be unique in the program.
 */
export function veto(key: string, reason: string | undefined): pulumi.CustomResourceOptions {
  if (reason === undefined) return {};
  const name = `dockernet-${digest(key)}`;
  const refuse = (): never => {
    throw new Error(reason);
  };
  return {
    deleteBeforeReplace: false,
    hooks: { beforeCreate: [new pulumi.ResourceHook(name, refuse, { onDryRun: true })] },
  };
}

/**
 * Fails a preview with `reason` if the preview replaces this existing resource. Use this instead of
 * {@link veto} where the update usually passes: `veto` registers a resource hook, and the Pulumi
 * language host that this project builds from source fails on any hook.
 */
export async function refuseInPreviewIfReplaced(
  resource: pulumi.CustomResource,
  reason: string,
): Promise<void> {
  if (!pulumi.runtime.isDryRun() || (await valueIfKnown(resource.id))) return;
  throw refusal(reason, resource);
}

import type * as pulumi from "@pulumi/pulumi";
import { connection } from "./sdk.ts";

/**
 * Returns resource options that switch `deleteBeforeReplace` off if `condition` holds. Only a
 * transform can set an option after an output is known.
 */
export function deletingLastIf(condition: () => Promise<boolean>): pulumi.CustomResourceOptions {
  // The mocks of older SDKs refuse transforms.
  if (!connection()) return {};
  const transform: pulumi.ResourceTransform = async ({ props, opts }) =>
    (await condition()) ? { props, opts: { ...opts, deleteBeforeReplace: false } } : undefined;
  return { transforms: [transform] };
}

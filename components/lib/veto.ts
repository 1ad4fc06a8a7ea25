import * as pulumi from "@pulumi/pulumi";
import { digest } from "./digest.ts";

/**
 * Options that fail a resource's step with `reason` if Pulumi decides to create or replace it, in a preview too. Any other step passes,
 * so the program need not guess which it will be. Nothing is deleted first. `key` is unique in the program.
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

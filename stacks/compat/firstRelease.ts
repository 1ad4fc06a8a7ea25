import * as pulumi from "@pulumi/pulumi";
import * as z from "zod";
import type { StoredResource } from "../../components/internal/index.ts";
import { lastOutputs } from "../settings/lastOutputs.ts";

// Needed by: Pulumi states written by the first 0.1.0 release (commit 81c5658).

/**
 * Adds aliases so that Pulumi recognizes a lab's resource in a state from the first release, where
 * the resource is a direct child of the stack and not of a `Lab` component.
 */
export const withAliasesOutsideLab = (opts: pulumi.ResourceOptions): pulumi.ResourceOptions => ({
  ...opts,
  aliases: [{}, ...(opts.aliases ?? [])].map(withStackAsParent),
});

const withStackAsParent = (alias: pulumi.Input<pulumi.URN | pulumi.Alias>) =>
  pulumi
    .output(alias)
    .apply((known) =>
      typeof known === "string" ? known : { parent: pulumi.rootStackResource, ...known },
    );

const Checks = z.array(z.object({ lab: z.string() })).default([]);

/**
 * Returns the names of the labs that have checks in the recorded outputs. A state from the first
 * release has no `Lab` components, so only the checks show which labs exist.
 */
export function checkedLabs(state: readonly StoredResource[]): string[] {
  const checks = Checks.parse(lastOutputs(state)?.checks);
  return [...new Set(checks.map(({ lab }) => lab))];
}

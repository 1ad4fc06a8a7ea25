import * as pulumi from "@pulumi/pulumi";
import * as z from "zod";
import { type ExistingResource, lastOutputs } from "../settings/lastOutputs.ts";

// Needed by: states of the first 0.1.0 release (81c5658).

/** Adds the aliases of a lab's resource: in the first release it is a direct child of the stack. */
export const withAliasesOutsideLab = (opts: pulumi.ResourceOptions): pulumi.ResourceOptions => ({
  ...opts,
  aliases: [{}, ...(opts.aliases ?? [])].map(outside),
});

const outside = (alias: pulumi.Input<pulumi.URN | pulumi.Alias>) =>
  pulumi
    .output(alias)
    .apply((known) =>
      typeof known === "string" ? known : { parent: pulumi.rootStackResource, ...known },
    );

const Checks = z.array(z.object({ lab: z.string() })).default([]);

/** A state of the first release has no component per lab. */
export function checkedLabs(state: readonly ExistingResource[]): string[] {
  const checks = Checks.parse(lastOutputs(state)?.checks);
  return [...new Set(checks.map(({ lab }) => lab))];
}

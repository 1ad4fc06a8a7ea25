import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { perRun, refusal, valueIfKnown } from "./sdk.ts";

/** Counts the hooks for each condition, because two hooks must not have the same name. */
const hookCounts = perRun(() => new Map<string, number>());

/**
 * Returns resource options that fail the run with `reason` if Pulumi decides to create or replace
 * the resource, even in a preview. The failure comes before the old resource is deleted. Any other
 * operation on the resource succeeds, so the program does not have to predict Pulumi's decision.
 * Pulumi prints `before hook "check that CONDITION" failed:` in front of the reason. A function is
 * called only then, and may let a preview go on.
 */
export function veto(
  condition: string,
  reason: string | (() => string | undefined) | undefined,
): pulumi.CustomResourceOptions {
  if (reason === undefined) return {};
  const count = (hookCounts().get(condition) ?? 0) + 1;
  hookCounts().set(condition, count);
  const name = count === 1 ? `check that ${condition}` : `check that ${condition} (${count})`;
  // Pulumi calls the hook of an inline program outside of the run's context, which has the settings.
  const refuse = AsyncLocalStorage.bind((): void => {
    const message = typeof reason === "string" ? reason : reason();
    if (message !== undefined) throw new Error(message);
  });
  return {
    deleteBeforeReplace: false,
    hooks: { beforeCreate: [new pulumi.ResourceHook(name, refuse, { onDryRun: true })] },
  };
}

/**
 * Fails a preview with `reason` if the preview replaces this existing resource. Use this instead of
 * {@link veto} where the update usually passes: `veto` registers a resource hook, and the Pulumi
 * language host that releases up to 1.2.0 have built from source fails on any hook.
 */
export async function refuseInPreviewIfReplaced(
  resource: pulumi.CustomResource,
  reason: string,
): Promise<void> {
  if (!pulumi.runtime.isDryRun() || (await valueIfKnown(resource.id))) return;
  throw refusal(reason, resource);
}

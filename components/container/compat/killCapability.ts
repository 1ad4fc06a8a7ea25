import { logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { quote } from "../../internal/util/quote.ts";
import { needsKill } from "../args/parts.ts";
import type { ContainerContext } from "../declare/context.ts";

// Needed by: containers that dockernet's 0.1.0 releases created before commit 42bc41b. Those
// containers lack the kernel capability KILL.

/**
 * Warns if the existing container needs the capability KILL and lacks it. The container is not
 * replaced just to add KILL: a replacement stops the container, and without KILL that stop would
 * kill the container's process with no grace period.
 */
export async function warnIfLacksKill({ old, component, inputs }: ContainerContext): Promise<void> {
  if (!old || inputs.removeVolumes || !needsKill(old.capabilities?.adds ?? [])) return;
  if (!(await valueIfKnown(inputs.capabilities))?.adds?.includes("CAP_KILL")) return;
  const advice =
    "Make the application save its data, then recreate the container: " +
    `pulumi up --replace ${quote(old.urn)}`;
  await logWarning(
    `the container lacks the capability KILL, so a stop may kill its process at once. ${advice}`,
    component,
  );
}

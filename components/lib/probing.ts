import * as pulumi from "@pulumi/pulumi";
import { perRun } from "./sdk.ts";

// What the probes of scripts and of containers share.

/** Whether a run looks for drift: the setting `dockernet:probes`. */
export const probesOn = (): boolean => new pulumi.Config("dockernet").getBoolean("probes") ?? true;

/** Time for a host's first answer, and in a preview for all of them. With the start of ssh it stays below 10 s. */
export const ANSWER_MS = 9_000;

/** What a run has learned so far. */
export const progress = perRun(() => ({
  /** Number of scripts that have run. Each may have changed the answer to an earlier probe. */
  changes: 0,
  /** Hosts that have not answered since the last change, as `ADDRESS:PORT`, with the error. Nothing waits for them twice. */
  silent: new Map<string, string>(),
  warnings: new Set<string>(),
}));

export function noteChange(): void {
  progress().changes += 1;
  progress().silent.clear();
}

/** Says why a preview or an update has a step that the program does not explain. */
export const reportDrift = (reason: string, resource: pulumi.Resource): Promise<void> =>
  pulumi.log.warn(`drift: ${reason}`, resource);

/** Says that a probe has no answer. All resources on a host that is off have the same reason, which is shown once. */
export async function reportUnknown(reason: string, resource: pulumi.Resource): Promise<void> {
  const { warnings } = progress();
  if (warnings.has(reason)) return;
  warnings.add(reason);
  await pulumi.log.warn(`left unchanged: ${reason}`, resource);
}

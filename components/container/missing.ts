import { local } from "@pulumi/command";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { probesOn, reportDrift } from "../lib/pulumi/probing.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { veto } from "../lib/pulumi/veto.ts";
import { type ContainerContext, survey } from "./context.ts";
import { step } from "./steps.ts";

// A container that was removed behind Pulumi's back, as by `docker system prune`. Its image and its
// networks may be gone too, and only a refresh makes Pulumi create those again. The program cannot
// tell whether its run has had one, except by the container's step.

/**
 * An engine that does not answer is reported by the look at the container's networks. A job's
 * container has done its work.
 */
async function isGone({ engine, old, inputs }: ContainerContext): Promise<boolean> {
  if (!engine || !old || inputs.attach || !probesOn()) return false;
  return survey(engine, old.id).then(
    (found) => found === undefined,
    () => false,
  );
}

/**
 * Explains why a replacement is going to fail: the provider only says that it cannot find a
 * network.
 */
export async function warnIfPruned(context: ContainerContext): Promise<void> {
  const { engine, old, inputs, component } = context;
  if (pulumi.runtime.isDryRun() || !(await isGone(context))) return;
  const wanted = (await valueIfKnown(inputs.networksAdvanced)) ?? [];
  const networks = await engine?.networks().catch(() => undefined);
  // A worker of a swarm lists a network only while one of its containers is on it.
  if (!networks || networks.some(({ Scope }) => Scope === "swarm")) return;
  const lost = wanted.find(
    ({ name }) => !networks.some(({ Name, ID }) => name === Name || name === ID),
  );
  if (!lost) return;
  const reason = `container ${old?.name} and its network ${lost.name} are gone; pulumi up --refresh creates them again`;
  await reportDrift(reason, component);
}

/**
 * The step `missing`, which fails an update that has kept a container that is gone. As a step it
 * shows in the preview, and stays out of a refresh and of an update with other targets. It never
 * enters the state.
 */
export async function refuseMissing(
  context: ContainerContext,
  container: docker.Container,
): Promise<void> {
  const { old, urns, component } = context;
  if (!old || (await valueIfKnown(container.id)) !== old.id || !(await isGone(context))) return;
  const reason = `container ${old.name} is gone; pulumi up --refresh creates it again`;
  await reportDrift(reason, component);
  // A preview goes on, to show all other drift.
  const refusal = veto(`${urns[0]} missing`, pulumi.runtime.isDryRun() ? undefined : reason);
  await valueIfKnown(step(context, "missing", local.Command, {}, refusal).urn);
}

import { local } from "@pulumi/command";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { Engine } from "../../host/engine/engine.ts";
import { wrongEngineRefusal } from "../../host/engine/otherEngines.ts";
import { probesOn, reportDrift } from "../../internal/pulumi/probing.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { veto } from "../../internal/pulumi/veto.ts";
import {
  type ContainerContext,
  inspectRecordedContainer,
  reportUnchecked,
} from "../declare/context.ts";
import { declareContainerStep } from "../declare/steps.ts";

// Handles a container that was removed outside Pulumi, for example by `docker system prune`. The
// container's image and networks may be gone too, and Pulumi recreates those only after a refresh.
// The program cannot ask whether the current run included a refresh; it can only see whether Pulumi
// kept or recreated the container.

/**
 * Returns true if the container in the Pulumi state no longer exists on the engine. Returns false
 * with a warning if the engine does not respond. Returns false for a job, whose container is not
 * needed once the job has run.
 */
async function isGone({ engine, old, inputs, component }: ContainerContext): Promise<boolean> {
  if (!engine || !old || inputs.attach || !probesOn()) return false;
  return inspectRecordedContainer(engine, old.id).then(
    (found) => found === undefined,
    (error) => reportUnchecked(error, component).then(() => false),
  );
}

/**
 * Warns if the container and one of its networks were both removed outside Pulumi. Replacing the
 * container will then fail, and the provider's own error only reports that a network was not found.
 */
export async function warnIfPruned(context: ContainerContext): Promise<void> {
  const { engine, old, inputs, component } = context;
  if (pulumi.runtime.isDryRun() || !(await isGone(context))) return;
  const wanted = (await valueIfKnown(inputs.networksAdvanced)) ?? [];
  const networks = await engine?.networks().catch(() => undefined);
  // A swarm worker lists an overlay network only while a local container is attached to it, so in a
  // swarm an unlisted network may still exist.
  if (!networks || networks.some(({ Scope }) => Scope === "swarm")) return;
  const lost = wanted.find(
    ({ name }) => !networks.some(({ Name, ID }) => name === Name || name === ID),
  );
  if (!lost) return;
  const reason =
    `container ${old?.name} and its network ${lost.name} are gone; ` +
    "pulumi up --refresh creates them again";
  await reportDrift(reason, component);
}

/**
 * Declares the step `missing`, which fails the update if Pulumi has kept a container that no longer
 * exists on the engine. A step is used instead of an exception because a step shows in the preview,
 * and is skipped by a refresh and by an update that targets other resources. The step is never
 * recorded in the Pulumi state.
 */
export async function refuseMissing(
  context: ContainerContext,
  container: docker.Container,
  formerEngine: Engine | undefined,
): Promise<void> {
  const { old, name, component, engine } = context;
  if (!old || (await valueIfKnown(container.id)) !== old.id) return;
  // The options of a host with `storage` do not make Pulumi replace a container that moves there.
  if (formerEngine)
    throw wrongEngineRefusal(
      { component, engine, what: `the container ${old.name}` },
      formerEngine,
    );
  if (!(await isGone(context))) return;
  const reason = `container ${old.name} is gone; pulumi up --refresh creates it again`;
  await reportDrift(reason, component);
  // Do not fail a preview for a missing container, so that the preview can show all other drift
  // too.
  const refusal = veto(`${name} exists`, pulumi.runtime.isDryRun() ? undefined : reason);
  await valueIfKnown(declareContainerStep(context, "missing", local.Command, {}, refusal).urn);
}

import type { Engine } from "../../host/engine/engine.ts";
import { perRun } from "../../internal/pulumi/sdk.ts";
import { LAB_LABEL } from "../../internal/util/identity.ts";
import { manualPage } from "../../internal/util/manualPage.ts";
import { parentUrn, typeIn } from "../../internal/util/urn.ts";
import { anonymousVolumesIn, mountsOf } from "../args/mounts.ts";
import {
  COMPONENT_TYPES,
  type ContainerContext,
  inspectRecordedContainer,
  type RecordedContainer,
  recordedContainers,
} from "../declare/context.ts";
import { recordedStep } from "../declare/steps.ts";

// Needed by: containers of the 0.1.0 releases, whose anonymous volumes the Pulumi state lacks.

const needsTwoUpdatesMessage = ({ name }: RecordedContainer): string =>
  `this replacement could lose the data of the container ${name}, ` +
  "which the state does not protect yet. " +
  "Run pulumi up once without this change, then apply the change " +
  `(${manualPage("docs/guides/upgrading-old-releases.md")})`;

/**
 * Returns the containers that would lose their anonymous volumes in a replacement: either the
 * volumes are not recorded in the Pulumi state, or the provider would delete the volumes although
 * the program never set `removeVolumes`.
 */
export const unprotectedContainers = perRun(async () => {
  const all = (await recordedContainers()).map(async (old) => {
    const parent = parentUrn(old.urn);
    if (!COMPONENT_TYPES.includes(typeIn(parent))) return [];
    if (old.removeVolumes === false)
      return (await recordedStep({ urns: [parent] }, "volumes")) ? [] : [old];
    // The provider will delete this container's anonymous volumes. If the state has a stop grace
    // period, the container comes from a dockernet release with the `removeVolumes` argument, so
    // the program asked for the deletion. Older releases deleted the volumes without being asked.
    return typeof old.destroyGraceSeconds === "number" ? [] : [old];
  });
  return (await Promise.all(all)).flat();
});

export async function volumeLossProblem(
  engine: Engine,
  containers: readonly RecordedContainer[],
): Promise<string | undefined> {
  for (const old of containers) {
    const found = await inspectRecordedContainer(engine, old.id).catch((error: Error) => error);
    if (found instanceof Error)
      return `cannot tell whether the container ${old.name} has volumes: ${found.message}`;
    if (anonymousVolumesIn(mountsOf(found), old).length > 0) return needsTwoUpdatesMessage(old);
  }
  return undefined;
}

/**
 * Returns an error message if replacing the container could lose data. The provider removes a
 * container with the settings in the Pulumi state, and for containers of earlier releases those
 * settings kill the container and delete its anonymous volumes. A replacement also removes
 * dependent containers, and the program cannot find out which containers those are, so all
 * unprotected containers are checked. Lab containers are exempt, because labs keep no data in
 * anonymous volumes.
 */
export async function replacementProblem({
  engine,
  old,
  inputs,
}: ContainerContext): Promise<string | undefined> {
  if (!old || !engine) return undefined;
  const isLabContainer =
    inputs.removeVolumes && old.labels?.some(({ label }) => label === LAB_LABEL);
  if (isLabContainer) return undefined;
  const others = (await unprotectedContainers()).filter(({ id }) => id !== old.id);
  if (old.removeVolumes === false || inputs.removeVolumes) return volumeLossProblem(engine, others);
  const found = await inspectRecordedContainer(engine, old.id);
  const isKilled =
    !old.destroyGraceSeconds &&
    found?.State.Status === "running" &&
    found.Mounts.some(({ RW }) => RW);
  return isKilled ? needsTwoUpdatesMessage(old) : volumeLossProblem(engine, [old, ...others]);
}

import { createHash } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import type { Engine } from "../../host/engine/engine.ts";
import { perRun, refusal } from "../../internal/pulumi/sdk.ts";
import { recordedOfType } from "../../internal/state/fromSdk.ts";
import type { AnonymousVolume } from "../../internal/state/records/container.ts";
import { LAB_LABEL } from "../../internal/util/identity.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { manualPage } from "../../internal/util/manualPage.ts";
import { quote } from "../../internal/util/quote.ts";
import { childUrn, nameIn, parentUrn, typeIn } from "../../internal/util/urn.ts";
import {
  anonymousVolumesIn,
  declaredAnonymousPaths,
  hasOtherMountAt,
  type Mounts,
  mountsOf,
  normalizeContainerPath,
} from "../args/mounts.ts";
import {
  COMPONENT_TYPE,
  COMPONENT_TYPES,
  CONTAINER_TYPE,
  type ContainerContext,
  inspectRecordedContainer,
  type RecordedContainer,
  recordedContainers,
} from "./context.ts";
import { recordedStep, runRepairStep } from "./steps.ts";

// Protects containers whose anonymous volumes are not recorded in the Pulumi state yet: containers
// of earlier releases, containers that no `Container` component created (takeOver.ts), and
// containers that had `removeVolumes` set.

/**
 * Returns the anonymous volumes that the component's container has, or had before it was removed.
 * Throws if the volumes cannot all be identified and the Pulumi state has no complete record of the
 * volumes.
 */
export async function existingAnonymousVolumes(
  context: ContainerContext,
  hasRecord: boolean,
  wanted: Mounts | undefined,
): Promise<AnonymousVolume[]> {
  const { engine, old, component, name } = context;
  const recorded = anonymousVolumesIn(old?.mounts ?? [], old);
  const isComplete = hasRecord && !old?.removeVolumes;
  try {
    const found = old && engine && (await inspectRecordedContainer(engine, old.id));
    if (found) return anonymousVolumesIn(mountsOf(found), old);
    if (hasRecord || !engine) return recorded;
    const held = (await holderOf(context))?.Config.Labels?.["dockernet.volumes"];
    if (held !== undefined) return anonymousVolumesIn(JSON.parse(held), old);
    if (!old || !wanted) return recorded;
    const image = await engine.image(`${old.image}`);
    if (!image) {
      const advice =
        "Mount its volumes by name (docker volume ls --filter dangling=true), " +
        "then run pulumi refresh";
      throw new Error(`its container and its image are gone. ${advice}`);
    }
    const paths = [
      ...Object.keys(image.Volumes ?? {}).map(normalizeContainerPath),
      ...declaredAnonymousPaths(old),
    ];
    const lost = paths.find(
      (path) => !hasOtherMountAt(old, path) && !hasOtherMountAt(wanted, path),
    );
    if (lost === undefined) return recorded;
    throw new Error(
      "its container is gone. " +
        `Find the volume that was mounted at ${JSON.stringify(lost)} (docker volume ls ` +
        "--filter dangling=true) and mount it by name, " +
        "or run pulumi refresh to start with an empty volume",
    );
  } catch (error) {
    if (isComplete) return recorded;
    throw refusal(
      `cannot tell which volumes have the data of ${name}: ${(error as Error).message}`,
      component,
    );
  }
}

const recordedComponents = perRun(
  async () => new Set((await recordedOfType(COMPONENT_TYPE)).map(({ urn }) => urn)),
);

/**
 * Returns the "holder" container, if one exists. The dockernet release at commit 42bc41b kept a
 * container's anonymous volumes in a second, stopped container (the holder) during a replacement,
 * and a failed update left the holder behind.
 */
async function holderOf({
  engine,
  urns,
  old,
}: ContainerContext): Promise<InspectedContainer | undefined> {
  const components = await recordedComponents();
  const componentUrn = urns.find((urn) => components.has(urn));
  const urn =
    old?.urn ?? (componentUrn && childUrn(componentUrn, CONTAINER_TYPE, nameIn(componentUrn)));
  if (!urn) return undefined;
  const urnHash = createHash("sha256").update(urn).digest("hex").slice(0, 12);
  return engine?.inspect(`dockernet-volumes-${urnHash}`);
}

/**
 * Declares the helper resource `-holder`, which removes the stopped container that the dockernet
 * release at commit 42bc41b used to hold anonymous volumes. The removal runs once the volumes are
 * recorded in the Pulumi state. `docker rm --volumes` deletes only the volumes that the stopped
 * container's own image added.
 */
export async function removeHolder(
  context: ContainerContext,
  record: pulumi.Resource | undefined,
): Promise<void> {
  const holder = record && !(await recordedStep(context, "ready")) && (await holderOf(context));
  await runRepairStep(
    context,
    "holder",
    holder ? [`docker rm --volumes ${quote(holder.Id)}`] : [],
    record,
  );
}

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

import { randomBytes } from "node:crypto";
import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { replacedWithVm } from "../../host/engine/vmTrigger.ts";
import { knownLater } from "../../internal/pulumi/gated.ts";
import { isImageId } from "../../internal/pulumi/imageIds.ts";
import { unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { type AnonymousVolume, VolumesRecord } from "../../internal/state/records/container.ts";
import { DataRecord } from "../../internal/state/records/data.ts";
import { nonEmptyOrUndefined } from "../../internal/util/lists.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
import type { ContainerArgs } from "../args/args.ts";
import {
  anonymousVolumesIn,
  anonymousVolumesToMount,
  declaredAnonymousPaths,
  hasOtherMountAt,
  type Mounts,
  normalizeContainerPath,
} from "../args/mounts.ts";
import { existingAnonymousVolumes } from "./adoption.ts";
import type { ContainerContext } from "./context.ts";
import { declareStores } from "./place.ts";
import { declareContainerStep, recordedStep } from "./steps.ts";
import { takeOverPhaseOf } from "./takeOver.ts";

// Keeps a container's anonymous volumes across replacements. The engine would give each new
// container new, empty anonymous volumes. So this module generates the volume names, and records
// the names in the Pulumi state before a container mounts the volumes. The record survives every
// replacement of the container.

export interface KeptVolumes {
  /**
   * All anonymous volumes that the Pulumi state records for the `Container` component. The value is
   * unknown in a preview that cannot determine the volume names yet.
   */
  readonly all: pulumi.Input<readonly AnonymousVolume[]>;
  /** The anonymous volumes that the existing container has. */
  readonly found?: readonly AnonymousVolume[];
  readonly record?: pulumi.Resource;
  /**
   * An error message, set if a newly created container could start without the data in its
   * anonymous volumes.
   */
  readonly problem?: string;
}

/**
 * Declares the step `image`, which pulls the container's image early. The provider would pull the
 * image only while creating the container, which is too late to read the volumes that the image
 * declares.
 */
async function pullImage(context: ContainerContext): Promise<void> {
  const { image, removeVolumes } = context.inputs;
  if (removeVolumes || isImageId(image)) return;
  const options = replacedWithVm(context.component, {
    dependsOn: context.opts?.dependsOn,
    replaceWith: context.opts?.replaceWith,
    protect: false,
  });
  await valueIfKnown(
    declareContainerStep(
      context,
      "image",
      docker.RemoteImage,
      { name: image, keepLocally: true },
      options,
    ).urn,
  );
}

/**
 * Declares the step `volumes`, which only records the names of the container's anonymous volumes,
 * and where its data is. The engine creates each volume when the volume is first mounted.
 */
export async function keepVolumes(
  context: ContainerContext,
  { keptVolumeNotice: noticeOf }: ContainerArgs,
): Promise<KeptVolumes> {
  const { inputs } = context;
  if (inputs.removeVolumes) return { all: [], record: await recordNamedData(context) };
  const last = VolumesRecord.read(await recordedStep(context, "volumes"))?.anonymous;
  // A refusal comes before the pull, unless only the image's volumes show the loss.
  await declareStores(context, last ?? anonymousVolumesIn(context.old?.mounts ?? [], context.old));
  await pullImage(context);
  const [image, wanted] = await Promise.all([
    valueIfKnown(inputs.image),
    valueIfKnown({ volumes: inputs.volumes, tmpfs: inputs.tmpfs, mounts: inputs.mounts }),
  ]);
  // While taking over a container that no `Container` component created, do not trust the anonymous
  // volumes recorded in the Pulumi state. If a transformation imported or aliased that container,
  // the record was written before the container's volumes were known.
  const isForeign = (await takeOverPhaseOf(context)) !== undefined;
  const existing = await existingAnonymousVolumes(
    context,
    last !== undefined && !isForeign,
    wanted,
  );
  const found = isForeign ? asDeclared(existing, wanted) : existing;
  const known: AnonymousVolume[] = [...(last ?? []), ...found];
  const byPath = new Map(known.map((each) => [each.target, each]));
  const { paths, problem } = await imageVolumes(context, image);
  const added = [...(paths ?? []), ...declaredAnonymousPaths(wanted ?? {})].filter(
    (path) => !byPath.has(path) && !hasOtherMountAt(wanted ?? {}, path),
  );
  for (const target of added)
    byPath.set(target, { source: randomBytes(32).toString("hex"), target, ofImage: false });

  const ofImages = [
    ...(paths ?? []),
    ...known.filter(({ ofImage }) => ofImage).map(({ target }) => target),
  ];
  const all = [...byPath.values()].map(({ source, target }) => ({
    source,
    target,
    ofImage: ofImages.includes(target),
  }));
  const isSettled =
    wanted && added.length === 0 && (paths || (last !== undefined && image === context.old?.image));
  const allIfKnown = pulumi.output(
    isSettled || !pulumi.runtime.isDryRun() ? all : (unknown as AnonymousVolume[]),
  );
  const stores = await declareStores(context, all);
  const isKnown = (await valueIfKnown(allIfKnown)) !== undefined;
  const notice = noticeOf && allIfKnown.apply((volumes) => printCommand(volumes.map(noticeOf)));
  const environment = {
    ...VolumesRecord.write({ anonymous: allIfKnown }),
    ...(isKnown ? stores : DataRecord.write({ mounts: knownLater() })),
  };
  const record = declareContainerStep(context, "volumes", local.Command, {
    environment,
    delete: notice as pulumi.Output<string> | undefined,
  });
  return { all: allIfKnown, found, problem, record };
}

/** A container whose anonymous volumes are removed needs the step only for its other data. */
async function recordNamedData(context: ContainerContext): Promise<pulumi.Resource | undefined> {
  const environment = await declareStores(context, []);
  if (Object.keys(environment).length === 0) return undefined;
  return declareContainerStep(context, "volumes", local.Command, { environment });
}

const printCommand = (lines: readonly string[]): string | undefined =>
  lines.length === 0 ? undefined : `printf '%s\\n' ${lines.map(quoteIfNeeded).join(" ")}`;

/**
 * Clears the flag `ofImage` of each anonymous volume that the Pulumi program itself asks for. The
 * flag needs correcting because an imported container does not show which of its anonymous volumes
 * came from the image's `VOLUME` lines.
 */
function asDeclared(volumes: readonly AnonymousVolume[], wanted: Mounts = {}): AnonymousVolume[] {
  return volumes.map((volume) =>
    declaredAnonymousPaths(wanted).includes(volume.target) ? { ...volume, ofImage: false } : volume,
  );
}

/**
 * Returns the paths of the volumes that an image declares. A failure is a problem only in an
 * update, because a preview may run before the image exists or before the engine's host is started.
 */
async function imageVolumes(
  { engine, name }: ContainerContext,
  image: string | undefined,
): Promise<{ paths?: string[]; problem?: string }> {
  if (!engine || image === undefined) return {};
  try {
    const found = await engine.image(image);
    if (!found)
      throw new Error("the image is not on the engine. Run pulumi up --refresh, without --target");
    return { paths: Object.keys(found.Volumes ?? {}).map(normalizeContainerPath) };
  } catch (error) {
    return pulumi.runtime.isDryRun()
      ? {}
      : { problem: `cannot read the volumes of the image of ${name}: ${(error as Error).message}` };
  }
}

/**
 * Returns the container's `mounts` input, plus each anonymous volume from the Pulumi state whose
 * path no other mount uses. If the container mounts the volumes of another container
 * (`--volumes-from`), no new anonymous volume is added, because the other container's volumes may
 * use any path.
 */
export const withVolumes = (
  { volumes, tmpfs, mounts }: docker.ContainerArgs,
  { all, found = [] }: KeptVolumes,
): docker.ContainerArgs["mounts"] =>
  pulumi.output({ volumes, tmpfs, mounts, all }).apply(({ all, ...wanted }) => {
    const usesVolumesFrom = wanted.volumes?.some(({ fromContainer }) => fromContainer);
    const kept = anonymousVolumesToMount(usesVolumesFrom ? found : all, wanted);
    return nonEmptyOrUndefined([
      ...(wanted.mounts ?? []),
      ...kept.map(({ source, target }) => ({ type: "volume", source, target })),
    ]);
  });

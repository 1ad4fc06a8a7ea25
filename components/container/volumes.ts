import { randomBytes } from "node:crypto";
import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { isImageId } from "../lib/pulumi/imageIds.ts";
import { unknown, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { listed } from "../lib/util/lists.ts";
import { word } from "../lib/util/quote.ts";
import { adopted } from "./adoption.ts";
import type { ContainerContext } from "./context.ts";
import { declared, isCovered, type Mounts, mounted, normal, type Volume } from "./mounts.ts";
import { recordedStep, step } from "./steps.ts";
import { takeOverOf } from "./takeOver.ts";

// The engine would give each new container new anonymous volumes. So they get their names here, and
// are in the state before a container mounts them. That record outlives every container.

export interface KeptVolumes {
  /** Unknown in a preview that cannot tell their names. */
  readonly all: pulumi.Input<readonly Volume[]>;
  /** Those that the existing container has. */
  readonly found?: readonly Volume[];
  readonly record?: pulumi.Resource;
  /** Why a new container would lack its data. */
  readonly problem?: string;
}

/**
 * The step `image`: the provider would pull the image only while it creates the container, too late
 * to see its volumes.
 */
export async function pullImage(context: ContainerContext): Promise<void> {
  const { image, removeVolumes } = context.inputs;
  if (removeVolumes || isImageId(image)) return;
  const options = {
    dependsOn: context.opts?.dependsOn,
    replaceWith: context.opts?.replaceWith,
    protect: false,
  };
  await valueIfKnown(
    step(context, "image", docker.RemoteImage, { name: image, keepLocally: true }, options).urn,
  );
}

/**
 * The step `volumes`, which only writes the record. The engine creates a volume when it is first
 * mounted.
 */
export async function keepVolumes(context: ContainerContext): Promise<KeptVolumes> {
  const { inputs } = context;
  if (inputs.removeVolumes) return { all: [] };
  const last = (await recordedStep(context, "volumes"))?.environment?.VOLUMES;
  const [image, wanted] = await Promise.all([
    valueIfKnown(inputs.image),
    valueIfKnown({ volumes: inputs.volumes, tmpfs: inputs.tmpfs }),
  ]);
  // If a transformation has brought in a foreign container, the record was written before the
  // container's volumes were known.
  const isForeign = (await takeOverOf(context)) !== undefined;
  const existing = await adopted(context, last !== undefined && !isForeign, wanted);
  const found = isForeign ? asDeclared(existing, wanted) : existing;
  const known: Volume[] = [...JSON.parse(last ?? "[]"), ...found];
  const byPath = new Map(known.map((each) => [each.target, each]));
  const { paths, problem } = await imageVolumes(context, image);
  const added = [...(paths ?? []), ...declared(wanted ?? {})].filter(
    (path) => !byPath.has(path) && !isCovered(wanted ?? {}, path),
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
  const foreseen = pulumi.output(
    isSettled || !pulumi.runtime.isDryRun() ? all : (unknown as Volume[]),
  );
  if (wanted) await warnOfUnmounted(context, all, wanted);
  const record = step(context, "volumes", local.Command, {
    environment: { VOLUMES: pulumi.jsonStringify(foreseen) },
  });
  return { all: foreseen, found, problem, record };
}

/**
 * An import does not tell the image's volumes from the others. A volume at a path that the program
 * mounts is the program's.
 */
function asDeclared(volumes: readonly Volume[], wanted: Mounts = {}): Volume[] {
  return volumes.map((volume) =>
    declared(wanted).includes(volume.target) ? { ...volume, ofImage: false } : volume,
  );
}

/** A preview may come before the image, or before its host is started. */
async function imageVolumes(
  { engine, name }: ContainerContext,
  image: string | undefined,
): Promise<{ paths?: string[]; problem?: string }> {
  if (!engine || image === undefined) return {};
  try {
    const found = await engine.image(image);
    if (!found)
      throw new Error("the engine does not have it. Run pulumi up --refresh, without --target");
    return { paths: Object.keys(found.Volumes ?? {}).map(normal) };
  } catch (error) {
    return pulumi.runtime.isDryRun()
      ? {}
      : { problem: `cannot read the volumes of the image of ${name}: ${(error as Error).message}` };
  }
}

async function warnOfUnmounted(
  { old, component }: ContainerContext,
  all: readonly Volume[],
  wanted: Mounts,
): Promise<void> {
  const sources = ({ volumes, tmpfs }: Mounts) => [
    ...(volumes ?? []).flatMap(({ volumeName }) => volumeName || []),
    ...mounted(all, { volumes, tmpfs }).map(({ source }) => source),
  ];
  for (const source of old ? sources(old).filter((each) => !sources(wanted).includes(each)) : []) {
    const advice = `It stays on the engine: mount it again, or remove it with docker volume rm ${word(source)}`;
    await pulumi.log.warn(
      `the new container does not mount the volume ${source}. ${advice}`,
      component,
    );
  }
}

/**
 * The input `mounts`, with the kept volumes that nothing else covers. The volumes of another
 * container may cover any new one.
 */
export const withVolumes = (
  { volumes, tmpfs, mounts }: docker.ContainerArgs,
  { all, found = [] }: KeptVolumes,
): docker.ContainerArgs["mounts"] =>
  pulumi.output({ volumes, tmpfs, mounts, all }).apply(({ all, ...wanted }) => {
    const borrows = wanted.volumes?.some(({ fromContainer }) => fromContainer);
    const kept = mounted(borrows ? found : all, wanted);
    return listed([
      ...(wanted.mounts ?? []),
      ...kept.map(({ source, target }) => ({ type: "volume", source, target })),
    ]);
  });

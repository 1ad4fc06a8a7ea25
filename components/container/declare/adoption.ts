import { refusal } from "../../internal/pulumi/sdk.ts";
import type { AnonymousVolume } from "../../internal/state/records/container.ts";
import {
  anonymousVolumesIn,
  declaredAnonymousPaths,
  hasOtherMountAt,
  type Mounts,
  mountsOf,
  normalizeContainerPath,
} from "../args/mounts.ts";
import { heldMountsOf } from "../compat/index.ts";
import { type ContainerContext, inspectRecordedContainer } from "./context.ts";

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
    const held = await heldMountsOf(context);
    if (held) return anonymousVolumesIn(held, old);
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

import type * as pulumi from "@pulumi/pulumi";
import { normalizeContainerPath } from "../../container/args/mounts.ts";
import type { Mount } from "../../container/args/parts.ts";
import { type Mount as Store, storesAmong } from "../../host/data/stores.ts";
import type { SwarmServiceArgs } from "./args.ts";

// Says which mounts of a service can hold data.

export type Mounts = readonly pulumi.Unwrap<Mount>[];

export function mountsOf({
  volume,
  mounts = [],
}: pulumi.Unwrap<Pick<SwarmServiceArgs, "volume" | "mounts">>): Mounts {
  if (!volume) return mounts;
  return [{ source: volume.name, target: volume.path }, ...mounts];
}

/** Returns the named volumes and the folders of a node that a service's tasks can write to. */
export const storesIn = (mounts: Mounts): Store[] =>
  storesAmong(mounts).filter(({ isReadOnly }) => !isReadOnly);

/** Returns the paths of a task's writable anonymous volumes. `ofImage` are the image's volumes. */
export function anonymousPathsIn(mounts: Mounts, ofImage: readonly string[] = []): string[] {
  const targetsOf = (some: Mounts) => some.map(({ target }) => normalizeContainerPath(target));
  const anonymous = mounts.filter(
    ({ type = "volume", source, readOnly }) => type === "volume" && !source && !readOnly,
  );
  const uncovered = ofImage
    .map(normalizeContainerPath)
    .filter((path) => !targetsOf(mounts).includes(path));
  return [...targetsOf(anonymous), ...uncovered];
}

/** A job's task is not replaced, and its image often has the volume of a server. */
export const mayLoseVolumes = ({
  job,
  removeVolumes,
}: Pick<SwarmServiceArgs, "job" | "removeVolumes">): boolean => Boolean(job || removeVolumes);

export function anonymousVolumeProblem(paths: readonly string[]): string | undefined {
  if (paths.length === 0) return undefined;
  return (
    `each update or crash would start with an empty anonymous volume at ${paths.join(" and ")}. ` +
    `Mount a named volume there, as with mounts: [{ source: "NAME", target: ${JSON.stringify(paths[0])} }], ` +
    "after a backup if the service has data already. If that data may be lost, set removeVolumes: true"
  );
}

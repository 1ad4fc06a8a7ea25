import { posix } from "node:path";
import { type ContainerMounts, isAnonymous } from "../../host/data/stores.ts";
import type { AnonymousVolume } from "../../internal/state/records/container.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";

export type Mounts = ContainerMounts;

export const normalizeContainerPath = (path = ""): string => posix.resolve("/", path);

/**
 * Returns the container paths at which the program asks for an anonymous volume, which is a mount
 * without a source.
 */
export const declaredAnonymousPaths = ({ volumes }: Mounts): string[] =>
  (volumes ?? [])
    .filter((each) => each.containerPath && !each.volumeName && !each.hostPath)
    .map(({ containerPath }) => normalizeContainerPath(containerPath));

/**
 * Returns true if the program mounts something other than an anonymous volume at `path`, such as a
 * named volume, a bind mount or a tmpfs.
 */
export function hasOtherMountAt({ volumes, tmpfs, mounts }: Mounts, path: string): boolean {
  const withSource = (volumes ?? []).filter((each) => each.volumeName || each.hostPath);
  const targets = [
    ...withSource.map(({ containerPath }) => containerPath),
    ...Object.keys(tmpfs ?? {}),
    ...(mounts ?? []).map(({ target }) => target),
  ];
  return targets.some((each) => normalizeContainerPath(each) === path);
}

export const anonymousVolumesToMount = (
  all: readonly AnonymousVolume[],
  wanted: Mounts,
): AnonymousVolume[] =>
  all.filter(
    ({ target, ofImage }) =>
      !hasOtherMountAt(wanted, target) &&
      (ofImage || declaredAnonymousPaths(wanted).includes(target)),
  );

type Mounted = readonly { readonly source?: string; readonly target: string }[];

export const mountsOf = (found: InspectedContainer | undefined): Mounted =>
  (found?.Mounts ?? []).map(({ Name, Destination }) => ({ source: Name, target: Destination }));

/**
 * Returns the anonymous volumes among a container's mounts. The second argument holds the mounts
 * that the Pulumi program declared for that container.
 */
export const anonymousVolumesIn = (
  mounts: Mounted,
  { volumes, tmpfs }: Mounts = {},
): AnonymousVolume[] =>
  mounts
    .map(({ source = "", target }) => ({
      source,
      target: normalizeContainerPath(target),
      ofImage: !declaredAnonymousPaths({ volumes }).includes(normalizeContainerPath(target)),
    }))
    .filter(
      ({ source, target }) => isAnonymous(source) && !hasOtherMountAt({ volumes, tmpfs }, target),
    );

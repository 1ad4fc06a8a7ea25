import { posix } from "node:path";
import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import type { InspectedContainer } from "../lib/util/inspected.ts";

/** An anonymous volume. */
export interface Volume {
  readonly source: string;
  readonly target: string;
  /** Whether an image has declared it. It then stays mounted, also with an image that does not. */
  readonly ofImage: boolean;
}

export type Mounts = Partial<
  pulumi.Unwrap<Pick<docker.ContainerArgs, "volumes" | "tmpfs" | "mounts">>
>;

export const normal = (path = ""): string => posix.resolve("/", path);

/** The paths of the program's mounts without a source. */
export const declared = ({ volumes }: Mounts): string[] =>
  (volumes ?? [])
    .filter((each) => each.containerPath && !each.volumeName && !each.hostPath)
    .map(({ containerPath }) => normal(containerPath));

/** Whether the program mounts something else at a path. */
export const isCovered = ({ volumes, tmpfs, mounts }: Mounts, path: string): boolean =>
  [
    ...(volumes ?? [])
      .filter((each) => each.volumeName || each.hostPath)
      .map(({ containerPath }) => containerPath),
    ...Object.keys(tmpfs ?? {}),
    ...(mounts ?? []).map(({ target }) => target),
  ].some((each) => normal(each) === path);

export const mounted = (all: readonly Volume[], wanted: Mounts): Volume[] =>
  all.filter(
    ({ target, ofImage }) =>
      !isCovered(wanted, target) && (ofImage || declared(wanted).includes(target)),
  );

type Mounted = readonly { readonly source?: string; readonly target: string }[];

export const mountsOf = (found: InspectedContainer | undefined): Mounted =>
  (found?.Mounts ?? []).map(({ Name, Destination }) => ({ source: Name, target: Destination }));

/** Whether a volume has a name that the engine has chosen. */
export const isAnonymous = (volume: string): boolean => /^[0-9a-f]{64}$/.test(volume);

/**
 * The anonymous volumes among a container's mounts. The second argument has the mounts that its
 * program has declared.
 */
export const anonymous = (mounts: Mounted, { volumes, tmpfs }: Mounts = {}): Volume[] =>
  mounts
    .map(({ source = "", target }) => ({
      source,
      target: normal(target),
      ofImage: !declared({ volumes }).includes(normal(target)),
    }))
    .filter(({ source, target }) => isAnonymous(source) && !isCovered({ volumes, tmpfs }, target));

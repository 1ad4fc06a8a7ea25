import { posix } from "node:path";
import type { KeptData } from "../../internal/state/records/data.ts";
import { manualPage } from "../../internal/util/manualPage.ts";

// The engine creates a missing volume without a word, so a volume whose name is edited is empty.

export interface MountedVolume {
  /** Undefined for an anonymous volume whose name is not known. */
  readonly value: string | undefined;
  readonly target: string;
}

/** The volume `to` takes the place of the volume `from`. */
export interface Rename {
  readonly from: string | undefined;
  readonly to: string;
}

export const RENAME_REMEDY =
  "To keep the data, mount the former volume again, or first copy the data into the new volume " +
  `(${manualPage("docs/guides/data-on-hosts.md#renaming-a-volume")}).`;

/** A volume that only moves to another path is not renamed. */
export function renamesBetween(
  former: readonly MountedVolume[],
  planned: readonly MountedVolume[],
): Rename[] {
  const unmounted = former.filter(({ value }) => !planned.some((each) => each.value === value));
  return unmounted.flatMap(({ value: from, target }) => {
    const isAtTarget = (each: MountedVolume) =>
      posix.resolve("/", each.target) === posix.resolve("/", target);
    const to = planned.find(isAtTarget)?.value;
    return to === undefined ? [] : { from, to };
  });
}

export interface VolumeUser extends Pick<KeptData, "component" | "host"> {
  /** Such as `the container db`. */
  readonly user: string;
}

/** The serial names the volumes instead of a machine, so that accepting a rename allows no move. */
export function lossBy({ from, to }: Rename, { user, ...place }: VolumeUser): KeptData {
  const volume = from === undefined ? "the anonymous volume" : `the volume ${from}`;
  return {
    ...place,
    kind: "volume",
    what: `${volume} of ${user}, which the new, empty volume ${to} replaces`,
    serial: `${from ?? "anonymous"}-to-${to}`,
  };
}

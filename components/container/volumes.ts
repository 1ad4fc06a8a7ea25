import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import type { Inspected } from "./engine.ts";

/** A volume of a container, in the form of the provider's `mounts`. */
export interface MountedVolume {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
}

type Mounts = Partial<pulumi.Unwrap<Pick<docker.ContainerArgs, "volumes" | "tmpfs">>>;

/** Whether the engine has named a volume itself: for a `VOLUME` of the image, or for a mount without a source. */
export const isAnonymous = ({ type, source = "" }: MountedVolume): boolean =>
  type === "volume" && /^[0-9a-f]{64}$/.test(source);

export const anonymousVolumes = ({ Mounts }: Inspected): MountedVolume[] =>
  Mounts.map(({ Type, Name, Destination }) => ({ type: Type, source: Name, target: Destination })).filter(isAnonymous);

/** The old container's anonymous volumes that the new one gets: all whose mount the program has neither changed nor removed. */
export function inherited(anonymous: readonly MountedVolume[], old: Mounts, wanted: Mounts): MountedVolume[] {
  return anonymous.filter(({ target }) => {
    const [before, now] = [old, wanted].map(({ volumes }) =>
      volumes?.find(({ containerPath = "" }) => samePath(containerPath, target)),
    );
    if (Object.keys(wanted.tmpfs ?? {}).some((path) => samePath(path, target))) return false;
    return now ? !now.volumeName && !now.hostPath : !before;
  });
}

/** The old container's volumes that the new one does not mount. */
export function leftBehind(anonymous: readonly MountedVolume[], old: Mounts, wanted: Mounts): MountedVolume[] {
  const kept = [...named(wanted), ...inherited(anonymous, old, wanted)].map(({ source }) => source);
  const all = new Map([...named(old), ...anonymous].map((volume) => [volume.source, volume]));
  return [...all.values()].filter(({ source }) => !kept.includes(source));
}

const named = ({ volumes }: Mounts): MountedVolume[] =>
  (volumes ?? []).flatMap(({ volumeName, containerPath = "" }) =>
    volumeName ? [{ type: "volume", source: volumeName, target: containerPath }] : [],
  );

const samePath = (a: string, b: string): boolean => a.replace(/\/+$/, "") === b.replace(/\/+$/, "");

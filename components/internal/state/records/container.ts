import { added, json, optional, text } from "../fields.ts";
import { defineRecord } from "../record.ts";

/** `source` is the volume's name, and `target` is its path in the container. */
export interface AnonymousVolume {
  readonly source: string;
  readonly target: string;
  /**
   * True if an image declared the volume with `VOLUME`. Such a volume stays mounted even if a later
   * image no longer declares the volume.
   */
  readonly ofImage: boolean;
}

/** The step `CONTAINER-volumes`. */
export const VolumesRecord = defineRecord({
  step: /-volumes$/,
  isEnvironment: true,
  fields: { anonymous: json<readonly AnonymousVolume[]>("VOLUMES") },
});

export interface Storage {
  readonly kind: "volume" | "folder" | "etcd cluster";
  readonly value: string;
}

/** The named volumes and writable folders that releases up to 2.0.0 have added to that step. */
export const StorageRecord = defineRecord({
  step: /-volumes$/,
  isEnvironment: true,
  fields: { storage: json<readonly Storage[]>("STORAGE") },
});

/** The step `CONTAINER-ready` of a container that has no label with the digests of its inputs. */
export const DigestsRecord = defineRecord({
  step: /-ready$/,
  isEnvironment: true,
  fields: { digests: text("DIGESTS") },
});

/** The step `CONTAINER-ready` of a resource whose default is the health check of its image. */
export const ImageCheckRecord = defineRecord({
  step: /-ready$/,
  isEnvironment: true,
  fields: { imageCheck: text("IMAGE_CHECK") },
});

/** The step `PROJECT-record`. compose/plan/record.ts has the shape of `plan`. */
export const ComposeRecord = defineRecord({
  component: "ComposeProject",
  step: /-record$/,
  isEnvironment: true,
  fields: {
    // A missing plan is damage, which the plan's parser reports.
    plan: added(text("RECORD"), ""),
    /** The lines that name the data that a destroy keeps. */
    keptData: optional(text("KEPT")),
  },
});

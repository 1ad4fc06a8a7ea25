import { json, optional, text } from "../fields.ts";
import { defineRecord } from "../record.ts";

/** A volume, a folder or an etcd member's data, on one machine. */
export interface Store {
  readonly kind: "volume" | "folder" | "etcd";
  /** The volume's name with any `/SUBPATH`, the folder's path, or the cluster's token. */
  readonly name: string;
  /**
   * The serial of the machine or disk. Empty for a VM that a preview has yet to create. Undefined
   * if an old release has not recorded the machine, or if this run cannot know the machine.
   */
  readonly machine?: string | undefined;
  /** The host's name in messages. */
  readonly host: string;
  /** The SSH port, because hosts behind one NAT share an address. */
  readonly port?: number | undefined;
}

export interface MountedStore extends Store {
  /** The path in the container, or the name of the etcd member. */
  readonly path: string;
  readonly isReadOnly?: boolean | undefined;
}

/** A Compose service without containers, which may return in a later update. */
export interface RestingService {
  readonly name: string;
  readonly mounts: readonly MountedStore[];
  /** False for a service with `scale: 0`, which is still in the file. */
  readonly isRemoved: boolean;
}

/** What 2.0.0 has recorded about each store. */
interface FormerData extends Pick<Store, "kind" | "host"> {
  readonly serial: string;
}

/** The steps `CONTAINER-volumes`, `SERVICE-data` and `PROJECT-record`. */
export const DataRecord = defineRecord({
  isEnvironment: true,
  fields: {
    mounts: optional(json<readonly MountedStore[]>("DOCKERNET_MOUNTS")),
    resting: optional(json<readonly RestingService[]>("DOCKERNET_RESTING")),
    /** The node on which a swarm service stays. */
    node: optional(text("DOCKERNET_NODE")),
    formerData: optional(json<readonly FormerData[]>("DOCKERNET_DATA")),
  },
});

/** The scripts of a `PracticeNode` or a `PracticeVm`. */
export const PracticeRecord = defineRecord({ fields: { address: text("ADDRESS") } });

import { json, optional, text } from "../fields.ts";
import { defineRecord } from "../record.ts";

/** A volume or folder of a component, and the machine or disk that has it. */
export interface KeptData {
  /** The name under which `discardData` accepts the loss. */
  readonly component: string;
  /** A host's volumes and folders may be on different disks. */
  readonly kind: "volume" | "folder";
  /** Describes the data in messages, such as `the volume hits of the container redis`. */
  readonly what: string;
  /** The host's name in messages. */
  readonly host: string;
  /** Identifies the machine or disk. */
  readonly serial: string;
  /** True if each machine of the component has all of the data, so that one machine is enough. */
  readonly isCopy?: true;
}

/** The step `CONTAINER-volumes`, or the step `NAME-data` of another component. */
export const DataRecord = defineRecord({
  isEnvironment: true,
  fields: {
    data: json<readonly KeptData[]>("DOCKERNET_DATA"),
    /** The node on which a swarm service stays. */
    node: optional(text("DOCKERNET_NODE")),
  },
});

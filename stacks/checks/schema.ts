import type * as pulumi from "@pulumi/pulumi";
import type { Directions } from "../environment/directions.ts";
import type { Overlay } from "../environment/lab.ts";
import type { Check } from "./kinds.ts";

/** A check as a lab declares it, without the fields `row` and `lab`, which `checksOf` adds. */
export type LabCheck = Check extends infer C
  ? C extends Check
    ? Omit<C, "row" | "lab">
    : never
  : never;

/**
 * The result of building a lab. The topology is not included, because `Lab` records it separately.
 */
export interface LabOutputs extends Directions {
  /**
   * The lab's overlay network, which containers of other labs may join.
   * @default - none
   */
  readonly overlay?: Overlay;
  readonly checks: readonly LabCheck[];
  /**
   * A text that gives the size, quorum and failure tolerance of the lab's etcd cluster. The text is
   * a stack output, so that a preview shows how a change affects these numbers.
   * @default - the lab has no etcd cluster
   */
  readonly quorum?: pulumi.Input<string>;
  /**
   * The CA, the certificate and the private key of each of etcd's named clients; a secret.
   * @default - the lab has no such clients
   */
  readonly etcdClients?: pulumi.Output<object>;
}

/**
 * Adds the lab's name and the tutorial row (taken from the check's id) to each of a lab's checks.
 */
export const checksOf = (lab: string, checks: readonly LabCheck[]): Check[] =>
  checks.map((check) => ({ ...check, lab, row: check.id.replace(/-.*/, "") }));

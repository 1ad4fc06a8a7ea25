import type * as pulumi from "@pulumi/pulumi";
import type { Directions } from "../environment/directions.ts";
import type { Overlay } from "../environment/lab.ts";
import type { Check } from "./kinds.ts";

/** A check as a lab declares it; `checksOf` fills in `row` and `lab`. */
export type LabCheck = Check extends infer C
  ? C extends Check
    ? Omit<C, "row" | "lab">
    : never
  : never;

/** A lab's outputs. Its resources are recorded in the topology automatically. */
export interface LabOutputs extends Directions {
  /**
   * A network that containers of other labs may join.
   * @default - none
   */
  readonly overlay?: Overlay;
  readonly checks: readonly LabCheck[];
  /**
   * Members, quorum and tolerated failures of its etcd cluster, in words: a preview shows what a
   * change does to them.
   * @default - it has no cluster
   */
  readonly quorum?: pulumi.Input<string>;
}

/** A lab's checks, with its name and their rows. */
export const checksOf = (lab: string, checks: readonly LabCheck[]): Check[] =>
  checks.map((check) => ({ ...check, lab, row: check.id.replace(/-.*/, "") }));

import * as pulumi from "@pulumi/pulumi";
import { perRun } from "../../internal/pulumi/sdk.ts";
import { veto } from "../../internal/pulumi/veto.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { DataRecord } from "../../internal/state/records/data.ts";
import { presentSerialOf, SerialRecord } from "../../internal/state/records/vm.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import { nameIn, typesIn } from "../../internal/util/urn.ts";
import { type Host, vmOf } from "../machines/host.ts";
import { guardsData, lossProblem } from "./guard.ts";

// Without a preview, Pulumi deletes a VM that has `deleteBeforeReplace` before any component learns
// of the replacement. So the records in the state decide, and a stack transform gives the VM a veto.
// A step whose deletion fails would also stop Pulumi, but only after Pulumi has marked the VM's
// containers as deleted, and the next update would then create them a second time.

/** A VM or disk with data whose loss nobody has accepted. */
export interface HeldResource {
  readonly type: string;
  readonly name: string;
  readonly problem: string;
}

/**
 * Keeps Pulumi from replacing any VM or disk on which the state records data. Call this function
 * from a constructor, because a transform misses the resources that Pulumi has already received.
 */
export function holdVmsWithData(host: Host | undefined): void {
  if (vmOf(host) && guardsData()) registerTransform();
}

const registerTransform = perRun((): void => {
  const vetoes = recordedState().then((state) =>
    heldResourcesIn(state).map((held) => ({
      ...held,
      options: veto(`${held.name} can be replaced`, held.problem),
    })),
  );
  pulumi.runtime.registerResourceTransform(async ({ type, name, props, opts }) => {
    const held = (await vetoes).find((each) => each.type === type && each.name === name);
    return held && { props, opts: pulumi.mergeOptions(opts, held.options) };
  });
});

export function heldResourcesIn(state: readonly StoredResource[]): HeldResource[] {
  const former = DataRecord.readAll(state).flatMap(({ data }) => data);
  return state.flatMap((step) => {
    const issued = SerialRecord.read(step);
    if (!issued) return [];
    const serial = presentSerialOf(issued, state);
    const lost = former.filter((each) => each.serial === serial);
    const problem = lossProblem({ former, lost });
    // The step `NAME-serial` is a child of the VM or disk.
    const type = typesIn(step.urn).at(-2) ?? "";
    return problem ? { type, name: nameIn(step.urn).replace(/-serial$/, ""), problem } : [];
  });
}

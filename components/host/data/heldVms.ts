import * as pulumi from "@pulumi/pulumi";
import { perRun } from "../../internal/pulumi/sdk.ts";
import { veto } from "../../internal/pulumi/veto.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { DataRecord, type KeptData } from "../../internal/state/records/data.ts";
import { presentSerialOf, SerialRecord } from "../../internal/state/records/vm.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import { nameIn, typesIn } from "../../internal/util/urn.ts";
import { serialWithoutLogin } from "../access/serials/identify.ts";
import { type Host, vmOf } from "../machines/host.ts";
import { isLossAccepted } from "./acceptedLosses.ts";
import { guardsData, lossProblem } from "./guard.ts";

// Without a preview, Pulumi deletes a VM that has `deleteBeforeReplace` before any component learns
// of the replacement. So the records in the state decide, and a stack transform gives the VM a veto.
// A step whose deletion fails would also stop Pulumi, but only after Pulumi has marked the VM's
// containers as deleted, and the next update would then create them a second time.

/** A VM or disk of the state. */
export interface RecordedHolder {
  readonly type: string;
  readonly name: string;
  readonly serial: string;
}

/** The VMs that this run's components use, by type and name. */
const declaredVms = perRun(() => new Map<string, pulumi.CustomResource>());

/**
 * Keeps Pulumi from replacing any VM or disk on which the state records data. Call this function
 * from a constructor, because a transform misses the resources that Pulumi has already received.
 */
export function holdVmsWithData(host: Host | undefined): void {
  const vm = vmOf(host);
  if (!vm || !guardsData()) return;
  declaredVms().set(keyOf({ type: pulumi.resourceType(vm), name: pulumi.resourceName(vm) }), vm);
  registerTransform();
}

const keyOf = ({ type, name }: Omit<RecordedHolder, "serial">): string => `${type}::${name}`;

const registerTransform = perRun((): void => {
  const recorded = recordedState().then((state) => ({
    holders: holdersIn(state),
    data: DataRecord.readAll(state).flatMap(({ data }) => data),
  }));
  const received: RecordedHolder[] = [];
  pulumi.runtime.registerResourceTransform(async ({ type, name, props, opts }) => {
    const { holders, data } = await recorded;
    const holder = holders.find((each) => keyOf(each) === keyOf({ type, name }));
    if (!holder) return undefined;
    const earlier = [...received];
    received.push(holder);
    // A preview deletes nothing, and the component knows best which of its copies count.
    const held = data.filter(({ isCopy }) => !isCopy || !pulumi.runtime.isDryRun());
    const problem = await replacementProblem(holder.serial, held, (serial) =>
      stillExists(serial, holders, earlier),
    );
    if (problem === undefined) return undefined;
    return { props, opts: pulumi.mergeOptions(opts, veto(`${name} can be replaced`, problem)) };
  });
});

/**
 * Waits only for a VM that Pulumi has received earlier, and which therefore cannot wait for the
 * asking VM. A VM that comes later asks in its turn.
 */
async function stillExists(
  serial: string,
  holders: readonly RecordedHolder[],
  earlier: readonly RecordedHolder[],
): Promise<boolean> {
  const holder = holders.find((each) => each.serial === serial);
  if (!holder) return false;
  const vm = earlier.includes(holder) && declaredVms().get(keyOf(holder));
  return !vm || (await serialWithoutLogin(vm)) === serial;
}

/** Returns an error message if the replacement of a machine is a loss that nobody has accepted. */
export async function replacementProblem(
  serial: string,
  former: readonly KeptData[],
  exists: (serial: string) => Promise<boolean>,
): Promise<string | undefined> {
  const lost: KeptData[] = [];
  for (const data of former.filter((each) => each.serial === serial && !isLossAccepted(each))) {
    const copies = former.filter((each) => each.isCopy && each.component === data.component);
    const others = data.isCopy ? copies.filter((each) => each.serial !== serial) : [];
    const survivals = await Promise.all(others.map((each) => exists(each.serial)));
    if (!survivals.includes(true)) lost.push(data, ...others);
  }
  const isLastCopy = lost.some((each) => each.serial !== serial);
  return lossProblem({ former, lost, remedy: isLastCopy ? LAST_COPY_REMEDY : undefined });
}

const LAST_COPY_REMEDY =
  "The other VMs are replaced already. To keep the data, take back the edit of this VM, " +
  "and replace this VM once an update has copied the data to the others.";

export function holdersIn(state: readonly StoredResource[]): RecordedHolder[] {
  return state.flatMap((step) => {
    const issued = SerialRecord.read(step);
    if (!issued) return [];
    // The step `NAME-serial` is a child of the VM or disk.
    const type = typesIn(step.urn).at(-2) ?? "";
    const name = nameIn(step.urn).replace(/-serial$/, "");
    return { type, name, serial: presentSerialOf(issued, state) };
  });
}

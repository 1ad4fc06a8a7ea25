import * as pulumi from "@pulumi/pulumi";
import { perRun } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import type { MountedStore } from "../../internal/state/records/data.ts";
import { presentSerialOf, SerialRecord } from "../../internal/state/records/vm.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import { nameIn, parentUrn, typeIn } from "../../internal/util/urn.ts";
import { serialWithoutLogin } from "../access/serials/identify.ts";
import { type Host, vmOf } from "../machines/host.ts";
import { ledger } from "./ledger.ts";
import { isSameService, type Loss } from "./losses.ts";
import type { RecordedService } from "./recorded.ts";
import { holdsData, isOnVm } from "./stores.ts";

// Without a preview, Pulumi deletes a VM that has `deleteBeforeReplace` before any component learns
// of the replacement. So the records in the state decide alone, and every store counts as full.

/** A VM or disk of the state. */
export interface RecordedHolder {
  readonly urn: string;
  readonly serial: string;
}

export function holdersIn(state: readonly StoredResource[]): RecordedHolder[] {
  return state.flatMap((step) => {
    const issued = SerialRecord.read(step);
    // The step `NAME-serial` is a child of the VM or disk.
    const urn = parentUrn(step.urn).replace(/-serial$/, "");
    return issued ? { urn, serial: presentSerialOf(issued, state) } : [];
  });
}

const held = perRun(() => ({
  holders: recordedState().then(holdersIn),
  /** The holders that Pulumi has received in this run, in order. */
  received: [] as RecordedHolder[],
  /** The VMs of this run's etcd members, by type and name. */
  vms: new Map<string, pulumi.CustomResource>(),
}));

/** Lets the replacement of a member's VM wait for the fate of the other members' VMs. */
export function noteVmOfMember(host: Host): void {
  const vm = vmOf(host);
  if (vm) held().vms.set(`${pulumi.resourceType(vm)}::${pulumi.resourceName(vm)}`, vm);
}

const lossOf = (store: MountedStore, former: RecordedService): Loss => ({
  store,
  former,
  contents: { kind: "unseen" },
  cause: "machine left",
});

/** Returns what the end of a machine loses. `exists` tells whether another copy's machine is left. */
export async function lossesOnMachine(
  serial: string,
  recorded: readonly RecordedService[],
  exists: (serial: string) => Promise<boolean>,
): Promise<Loss[]> {
  const losses: Loss[] = [];
  for (const former of recorded) {
    const stores = former.mounts.filter((each) => holdsData(each) && each.machine === serial);
    const copies = stores[0]?.kind === "etcd" ? former.mounts : stores;
    const others = copies.filter(({ machine }) => machine !== serial);
    const endsWithVm = (copy: MountedStore) =>
      isOnVm(copy) && Object.values(former.memberSteps ?? {}).includes(copy.path);
    const survivals = others.map((copy) => !endsWithVm(copy) || exists(`${copy.machine}`));
    if (!(await Promise.all(survivals)).includes(true))
      losses.push(...copies.map((store) => lossOf(store, former)));
  }
  return losses;
}

export async function lossesByReplacing(urns: readonly string[]) {
  const holders = await held().holders;
  const holder = holders.find(({ urn }) => urns.includes(urn));
  if (!holder) return { losses: [] };
  const earlier = [...held().received];
  held().received.push(holder);

  // Only an earlier VM is awaited, because that VM cannot wait for this one. A later VM asks in turn.
  const exists = async (serial: string): Promise<boolean> => {
    const other = holders.find((each) => each.serial === serial);
    if (!other) return false;
    const vm =
      earlier.includes(other) && held().vms.get(`${typeIn(other.urn)}::${nameIn(other.urn)}`);
    return !vm || (await serialWithoutLogin(vm)) === serial;
  };
  // A preview deletes nothing, and a cluster knows best which of its copies count.
  const recorded = (await ledger().recorded).filter(
    ({ memberSteps }) => !memberSteps || !pulumi.runtime.isDryRun(),
  );
  const losses = await lossesOnMachine(holder.serial, recorded, exists);
  const isLastCopy = losses.some(({ store }) => store.machine !== holder.serial);
  return {
    losses,
    remedy: isLastCopy ? LAST_COPY_REMEDY : "To keep the data, undo the edit of this VM.",
  };
}

const LAST_COPY_REMEDY =
  "The other VMs are replaced already. To keep the data, undo the edit of this VM, " +
  "and replace this VM once an update has copied the data to the others.";

/** The ledger has already judged the services that go on, and a cluster that is removed. */
export function lossesByRemoving(
  { serial }: RecordedHolder,
  recorded: readonly RecordedService[],
): Loss[] {
  const ended = recorded.filter(
    (former) =>
      !former.memberSteps && !ledger().services.some((each) => isSameService(each, former)),
  );
  return ended.flatMap((former) =>
    former.mounts
      .filter((store) => holdsData(store) && store.machine === serial)
      .map((store) => lossOf(store, former)),
  );
}

import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import type { KeptData } from "../../internal/state/records/data.ts";
import { recordOf } from "../access/serials/record.ts";
import { type Holder, holderOf, vmHolderOf } from "../access/vm.ts";
import type { SshHost } from "../machines/host.ts";

/**
 * The serials of the VM or the disks that have a host's volumes and folders. A serial is empty if a
 * preview creates the holder, and undefined if Pulumi skips the holder, which then stays as it is.
 */
export type Holders = Readonly<Record<KeptData["kind"], string | undefined>>;

/** Returns the holders of a host that has a `resource`, as of this update. */
export async function holdersOf(host: SshHost): Promise<Holders> {
  const volume = await serialOf(holderOf(host));
  if (!host.disk) return { volume, folder: await serialOf(vmHolderOf(host)) };
  const diskId = await valueIfKnown(host.disk);
  return { volume, folder: pulumi.runtime.isDryRun() ? (diskId ?? "") : diskId };
}

async function serialOf(holder: Holder | undefined): Promise<string | undefined> {
  const identity = await holder?.identity;
  return identity?.isSkipped ? undefined : (identity?.serial ?? "");
}

/** True if data is not on the holder that its host has now. */
export const isLeftBehind = ({ kind, serial }: Pick<KeptData, "kind" | "serial">, now: Holders) =>
  now[kind] !== undefined && now[kind] !== serial;

/** Infers the holders of the last update, for a component that has not recorded its holders. */
export async function formerHoldersOf(host: SshHost): Promise<Record<KeptData["kind"], string>> {
  const now = await holdersOf(host);
  return {
    volume: await formerSerialOf(holderOf(host), now.volume),
    folder: host.disk ? (now.folder ?? "") : await formerSerialOf(vmHolderOf(host), now.folder),
  };
}

async function formerSerialOf(holder: Holder | undefined, serial = ""): Promise<string> {
  if (!holder || (await holder.identity).isSkipped) return serial;
  const id = await valueIfKnown(holder.resource.id);
  const { name, left, issued } = await recordOf(holder.resource, id);
  const recordedSerial = (left ?? issued)?.serial;
  if (recordedSerial !== undefined) return recordedSerial;
  const urn = await valueIfKnown(holder.resource.urn);
  const recordedId = (await recordedState()).find((each) => each.urn === urn)?.outputs?.id;
  // Not every provider has the id among a resource's outputs.
  if (typeof recordedId !== "string") return serial || name;
  return recordedId === id ? serial : recordedId;
}

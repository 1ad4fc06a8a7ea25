import * as pulumi from "@pulumi/pulumi";
import { deletingLastIf } from "../../internal/pulumi/deletingLast.ts";
import { unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { keyOf } from "../../internal/shell/sshOptions.ts";
import { VmRecord } from "../../internal/state/records/vm.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import type { Host, SshHost } from "../machines/host.ts";
import type { Variables } from "./lastRun.ts";
import { hasReplaced, type Identity, identifyStorage, identifyVm } from "./serials/identify.ts";

// Relates scripts and engines to the VM that the program has created for their host.

/** The resource whose deletion ends an object on a host. */
export interface Holder {
  readonly kind: "vm" | "storage";
  readonly resource: pulumi.CustomResource;
  readonly identity: Promise<Identity>;
}

/** Returns undefined for a host that the program does not create. */
export function holderOf(host: Host, isOutsideEngine = false): Holder | undefined {
  if (host.kind === "local" || !host.resource) return undefined;
  const { resource, storage } = host;
  const identity = identifyVm(host) as Promise<Identity>;
  return storage && !isOutsideEngine
    ? { kind: "storage", resource: storage, identity: identifyStorage(storage) }
    : { kind: "vm", resource, identity };
}

export const vmHolderOf = (host: Host): Holder | undefined => holderOf(host, true);

/** Returns a value that is new for each new machine or disk, and that depends on the holder. */
export const serialOf = (holder: Holder): pulumi.Output<string> => fieldOf(holder, "serial");

const fieldOf = (
  { resource, identity }: Holder,
  field: "serial" | "token",
): pulumi.Output<string> =>
  resource.id.apply(async () => (await identity)[field] ?? (unknown as string));

/** Returns the serial of the host's VM, and an empty string for a host without a VM. */
export function vmSerialOf(host: Host): pulumi.Input<string> {
  const vm = vmHolderOf(host);
  return vm ? serialOf(vm) : "";
}

/** True in a preview that creates or replaces the host's VM. Its address may still lead to the former VM. */
export const awaitsItsVm = async ({ resource }: SshHost): Promise<boolean> =>
  resource !== undefined && (await valueIfKnown(resource.id)) === undefined;

/**
 * Returns options for a resource whose replacement takes containers on the host along. To delete a
 * resource first, Pulumi asks the providers of its dependents, and that fails a preview in which the
 * provider waits for a new VM. Such a preview has the other order, and may lack the replacements
 * of containers on other hosts.
 */
export function previewableOnNewVm(host: Host | undefined): pulumi.CustomResourceOptions {
  if (!pulumi.runtime.isDryRun() || host?.kind !== "ssh" || !host.resource || host.storage)
    return {};
  return deletingLastIf(() => awaitsItsVm(host));
}

export function vmVariables(host: Host, holder: Holder | undefined): Variables {
  const vm = vmHolderOf(host);
  if (!vm || !holder) return {};
  const storage = holder.kind === "storage" ? holder : undefined;
  return VmRecord.write({
    id: vm.resource.id,
    serial: serialOf(vm),
    token: fieldOf(vm, "token"),
    storageId: storage?.resource.id,
    storageSerial: storage && serialOf(storage),
  });
}

/**
 * Where the object of a script's last run is:
 * - `here`: on the script's present VM, or the script has no VM or no last run.
 * - `on replaced VM`: the object ends with that VM, which may be dead, so `down` must not run.
 * - `on former host`: on a machine that Pulumi does not manage, from which the script is moving.
 */
export type Whereabouts = "here" | "on replaced VM" | "on former host";

export async function whereaboutsOf(
  host: Host,
  holder: Holder | undefined,
  last: ScriptRun | undefined,
): Promise<Whereabouts> {
  if (host.kind === "local" || !holder || !last) return "here";
  const vm = VmRecord.read(last);
  if (!vm) return whereaboutsByLogin(host, last);
  const former = holder.kind === "vm" ? vm.serial : vm.storageSerial;
  const isReplaced = former !== undefined && hasReplaced(await holder.identity, former);
  return isReplaced ? "on replaced VM" : "here";
}

/** Judges a host that has got its `resource` since the last run. A new VM may get the same key. */
async function whereaboutsByLogin(host: SshHost, last: ScriptRun): Promise<Whereabouts> {
  const { connection: recorded } = last;
  const address = await valueIfKnown(host.connection.host);
  if (!recorded || address === recorded.host) return "here";
  const hostKey = await valueIfKnown(host.connection.hostKey);
  const hasOtherKey = hostKey !== undefined && keyOf({ hostKey }) !== keyOf(recorded);
  return hasOtherKey ? "on former host" : "on replaced VM";
}

import * as pulumi from "@pulumi/pulumi";
import { deletingLastIf } from "../lib/pulumi/deletingLast.ts";
import { recordedOfType } from "../lib/pulumi/recorded.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { type Host, type SshHost, vmOf } from "../machines/host.ts";
import { parseAssignments } from "../shell/scriptText.ts";
import { keyOf } from "../shell/sshOptions.ts";
import type { LastRun, Variables } from "./lastRun.ts";

// Relates scripts and engines to the VM that the program has created for their host.

/** The resource whose deletion ends a script's object, and the variable that records its id. */
export interface Holder {
  readonly resource: pulumi.CustomResource;
  readonly variable: "MACHINE" | "STORAGE";
}

export function holderOf(host: Host, isOutsideEngine = false): Holder | undefined {
  if (host.kind === "local" || !host.resource) return undefined;
  return host.storage && !isOutsideEngine
    ? { resource: host.storage, variable: "STORAGE" }
    : { resource: host.resource, variable: "MACHINE" };
}

export const REMOTE_ENGINE = "dockernet:index:RemoteEngine";

/** The outputs of a `RemoteEngine` on a VM that the program creates. */
export interface RecordedEngine {
  readonly vmId: string;
  readonly vmTrigger: string;
}

export const recordedEngines = () => recordedOfType<RecordedEngine>(REMOTE_ENGINE);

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
  const vm = vmOf(host);
  return vm && holder ? { MACHINE: vm.id, [holder.variable]: holder.resource.id } : {};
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
  last: LastRun | undefined,
): Promise<Whereabouts> {
  if (host.kind === "local" || !holder || !last) return "here";
  const recorded = parseAssignments(last.stdin ?? "");
  if (recorded.MACHINE === undefined) return whereaboutsByLogin(host, last);
  const formerId = recorded[holder.variable];
  const isSame = formerId === undefined || formerId === (await valueIfKnown(holder.resource.id));
  return isSame ? "here" : "on replaced VM";
}

/** Judges a host that has got its `resource` since the last run. A new VM may get the same key. */
async function whereaboutsByLogin(host: SshHost, last: LastRun): Promise<Whereabouts> {
  const { connection: recorded } = last;
  const address = await valueIfKnown(host.connection.host);
  if (!recorded || address === recorded.host) return "here";
  const hostKey = await valueIfKnown(host.connection.hostKey);
  const hasOtherKey = hostKey !== undefined && keyOf({ hostKey }) !== keyOf(recorded);
  return hasOtherKey ? "on former host" : "on replaced VM";
}

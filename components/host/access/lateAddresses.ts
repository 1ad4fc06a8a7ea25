import type * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { readScript } from "../../internal/shell/scriptText.ts";
import { isAddress } from "../../internal/util/cidr.ts";
import { poll } from "../../internal/util/poll.ts";
import type { Host, SshHost } from "../machines/host.ts";
import { askHost } from "./ask.ts";
import { BOOT_PAUSE_MS } from "./boot.ts";
import { warnOnce } from "./refusals.ts";
import { identifyVm } from "./serials/identify.ts";

const LIST = readScript(new URL("../machines/addresses.sh", import.meta.url));

/**
 * Waits, within the time for the boot, until a new VM has these addresses. A cloud may attach a
 * private network after the VM has started. The script that needs an address refuses its absence.
 */
export async function awaitAddresses(
  host: Host,
  addresses: readonly pulumi.Input<string>[],
): Promise<void> {
  if (host.kind === "local") return;
  const vm = await identifyVm(host);
  if (!vm?.boot?.hasAnswered) return;
  const wanted = ((await valueIfKnown(addresses)) ?? []).filter(isAddress);
  const missing = await poll(() => firstMissing(host, wanted), {
    until: (missing) => !missing,
    end: vm.boot.end,
    pauseMs: BOOT_PAUSE_MS,
  });
  if (!missing) return;
  const name = host.name ?? (await valueIfKnown(host.connection.host));
  const warning =
    `the new VM ${name} has not got the address ${missing} within ${vm.boot.limitSec} s.\n` +
    "Check that the cloud has attached the VM to that network. Then reboot the VM, so that its " +
    "system configures the new interface, and update again. If the address is only late, raise bootSec of the host";
  await warnOnce(warning, host.resource);
}

/** Returns undefined also for a host that cannot be asked, which the script then reports. */
async function firstMissing(host: SshHost, wanted: readonly string[]): Promise<string | undefined> {
  const printed = await askHost(host, `${LIST}\ndockernet_list_addresses`);
  if (typeof printed !== "string") return undefined;
  const present = printed.split("\n");
  return wanted.find((address) => !present.includes(address));
}

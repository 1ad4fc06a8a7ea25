import type * as pulumi from "@pulumi/pulumi";
import { perRun, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { shellScript } from "../../internal/shell/facts.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { GuardRecord } from "../../internal/state/records/host.ts";
import { stepNameOf } from "../../internal/state/resource.ts";
import { isAddress } from "../../internal/util/cidr.ts";
import { askHost } from "../access/ask.ts";
import type { Variables } from "../access/lastRun.ts";
import type { Host } from "../machines/host.ts";
import { admits, admittedLines } from "./claim.ts";

// A claim may stop admitting a host that leaves the program. Any other sender may be a member that
// the program does not know, so the host must say who its members are (narrowing.sh).

export const GUARD_SCRIPT = new URL("guard.sh", import.meta.url);

/** The addresses of the hosts that have a guard in this run, by the guard's name. */
export const declaredGuards = perRun(() => new Map<string, pulumi.Input<string[]>>());

/**
 * Returns the addresses of this stack's hosts that the last claim admits, and that the program no
 * longer declares. Later runs repeat the list, because another value would run the step again.
 */
export async function leaversOf(
  last: GuardRecord,
  admitted: readonly string[],
): Promise<readonly string[]> {
  const isDropped = (address: string): boolean =>
    admits(last.admitted, address) && !admits(admitted, address);
  // `dockernet recover` forgets a lost host's guard, so the claim has the nodes' addresses too.
  const leavers = last.nodes.filter(isDropped);
  for (const step of await recordedState()) {
    const dropped = GuardRecord.read(step)?.addresses.filter(isDropped) ?? [];
    if (dropped.length === 0) continue;
    const declared = (await valueIfKnown(declaredGuards().get(stepNameOf(step)))) ?? [];
    leavers.push(...dropped.filter((address) => !declared.includes(address)));
  }
  if (leavers.length > 0) return [...new Set(leavers)].sort();
  return last.leavers.filter((address) => !admits(admitted, address));
}

/** Throws if the next claim, whose step has `variables`, would shut out a live member. */
export async function refuseShutOutMembers(
  name: string,
  host: Host,
  last: GuardRecord,
  given: Variables,
): Promise<void> {
  const variables = await valueIfKnown(given);
  const next = GuardRecord.parse(variables);
  if (!next) return;
  const kept = [...next.admitted, ...admittedLines(next.addresses, next.leavers)];
  if (last.admitted.every((line) => kept.includes(line))) return;

  const question = { script: GUARD_SCRIPT, variables, call: "list_shut_out_addresses" };
  const printed = await askHost(host, shellScript([question]));
  // The update asks again, and leaves the guard as it is unless the host answers.
  if (typeof printed !== "string") return;
  const shutOut = [...new Set(printed.split("\n"))]
    .filter(isAddress)
    .filter((address) => admits(last.admitted, address));
  if (shutOut.length === 0) return;
  throw refusal(
    [
      `${name} would cut the running cluster, whose members also send from ${shutOut.join(", ")}. Choose a way:`,
      "  - List each address, or a range with these addresses, in peers",
      "  - Remove these members from the cluster",
      "  - If your own firewall closes the cluster's ports, set guardPorts to false",
    ].join("\n"),
  );
}

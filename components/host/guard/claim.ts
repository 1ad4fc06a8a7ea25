import type { GuardRecord } from "../../internal/state/records/host.ts";
import { isAddress, isInside, parseCidr } from "../../internal/util/cidr.ts";
import { digest } from "../../internal/util/digest.ts";

/** Returns an error message unless each sender is an IPv4 address or subnet. */
export function sendersProblem(senders: readonly string[]): string | undefined {
  try {
    for (const sender of senders) if (!isAddress(sender)) parseCidr(sender);
    return undefined;
  } catch (error) {
    return `peers: ${(error as Error).message}`;
  }
}

/** Returns the lines of the variable ADMITTED in guard.sh, for senders that are addresses or subnets. */
export function admittedLines(own: readonly string[], senders: readonly string[]): string[] {
  const sources = senders.map((sender) => (isAddress(sender) ? `${sender}/32` : sender));
  const lines = own.flatMap((address) => sources.map((source) => `${source} ${address}`));
  return [...new Set(lines)].sort();
}

/** True if a line of ADMITTED has the sender's address. */
export const admits = (lines: readonly string[], sender: string): boolean =>
  lines.some((line) => isInside(line.split(" ")[0] ?? "", sender));

/**
 * Returns the name for the next version of a claim. A departing member must stay admitted while it
 * is drained and demoted. A claim that admits less therefore gets a new name, and Pulumi deletes the
 * former claim at the end of the update.
 */
export function nextClaimName(
  last: Pick<GuardRecord, "claimName" | "admitted">,
  admitted: readonly string[],
): string {
  const admitsLess = last.admitted.some((line) => !admitted.includes(line));
  return admitsLess ? digest(last.claimName) : last.claimName;
}

import type { GuardRecord } from "../../internal/state/records/host.ts";
import { isInside } from "../../internal/util/cidr.ts";
import { digest } from "../../internal/util/digest.ts";
import { isPublic, NOT_PUBLIC } from "../../internal/util/ranges.ts";

/**
 * Returns the lines of the variable ADMITTED in guard.sh. A public address admits only the members.
 * A private address also admits all private ranges, but no public stranger: a cloud's NAT delivers
 * packets from the Internet to the private address.
 */
export function admittedLines(own: readonly string[], members: readonly string[]): string[] {
  const lines = own.flatMap((address) => {
    const ranges = isPublic(address) ? [] : NOT_PUBLIC;
    const singles = isPublic(address) ? members : members.filter(isPublic);
    const sources = [...ranges, ...singles.map((member) => `${member}/32`)];
    return sources.map((source) => `${source} ${address}`);
  });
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

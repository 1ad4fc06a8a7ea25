import { GuardRecord } from "../../internal/state/records/host.ts";
import { abridged } from "../../internal/util/lists.ts";
import { type Change, harmlessLines, hasChanged, isSecret, isUnknown } from "../script/change.ts";

const ADMITTED = GuardRecord.variables("admitted");

/** Returns what a preview says about the step of a `PortGuard`. */
export function describeGuardChange(change: Change): string[] {
  if (change.operation === "create")
    return [`will close the ports ${change.after.PORTS} to all senders but the cluster's`];

  const before = sendersIn(change.before);
  const after = sendersIn(change.after);
  const listed = (senders: string[]) =>
    isSecret(change, ADMITTED) ? "[secret]" : abridged(senders);
  const added = after.filter((sender) => !before.includes(sender));
  const dropped = before.filter((sender) => !after.includes(sender));
  const lines: string[] = [];
  if (added.length > 0) lines.push(`will admit ${listed(added)}`);
  if (dropped.length > 0) lines.push(`will no longer admit ${listed(dropped)}`);
  if (isUnknown(change, ADMITTED))
    lines.push("may admit other senders, whose addresses are not known yet");
  if (hasChanged(change, "PORTS")) lines.push(`will guard the ports ${change.after.PORTS}`);
  return lines.length > 0 ? lines : harmlessLines(change);
}

function sendersIn(variables: Change["before"]): string[] {
  const admitted = GuardRecord.parse(variables)?.admitted ?? [];
  return [...new Set(admitted.map((line) => line.replace(/(\/32)? .*/, "")))];
}

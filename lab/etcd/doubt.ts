import { type EtcdStorage, isRestoring, needsChoice } from "../hosts/etcd/room.ts";

/**
 * Returns why a copy of the member `source` may not be the data of its cluster of `size` members.
 * A member that was restored by hand has a quorum of its own, so most members must agree with it.
 */
export function doubtOf(
  found: EtcdStorage | Error,
  size: number,
  source: string,
): string | undefined {
  if (found instanceof Error) return `the cluster's health is unknown: ${found.message}`;
  const { verdict, unknown, silent } = found;
  const fault = verdict.find(isRestoring) ?? verdict.find(needsChoice);
  if (fault) return fault.what;
  const isBackedByMost = !silent.includes(source) && 2 * (size - silent.length) > size;
  const hasOtherGaps = unknown.length > silent.length;
  return isBackedByMost && !hasOtherGaps ? undefined : unknown.join(", and ");
}

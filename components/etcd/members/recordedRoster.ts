import { createHash } from "node:crypto";
import { recordedState } from "../../internal/state/fromSdk.ts";
import {
  EtcdMemberRecord,
  EtcdQuorumRecord,
  EtcdRosterRecord,
} from "../../internal/state/records/etcd.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import type { EtcdClusterMember } from "../args/args.ts";
import { asHostId, type LastRoster, type RosterMember, readRoster } from "./rosterRules.ts";

export interface RecordedRoster extends LastRoster, Pick<EtcdRosterRecord, "isUnproven"> {
  /** False for a new cluster whose first quorum no update has recorded. */
  readonly mayHaveData: boolean;
}

export const digestOfRoster = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 16);

/**
 * True if the state records a successful run of quorum.sh for this roster. The run is found by the
 * digest, because the step's name and type change with its host.
 */
export async function hasHadQuorum(rosterDigest: string): Promise<boolean> {
  const quorums = EtcdQuorumRecord.readAll(await recordedState());
  return quorums.some((quorum) => quorum.rosterDigest === rosterDigest);
}

export const rosterStepOf = (
  state: readonly StoredResource[],
  token: string,
): EtcdRosterRecord | undefined =>
  EtcdRosterRecord.readAll(state).find(({ text }) => text.includes(`\ntoken ${token}\n`));

/**
 * Reads the etcd cluster's roster (its recorded membership) from the Pulumi state. The roster is
 * looked up by the cluster's token, which stays the same when the resource is renamed or moved.
 */
export async function recordedRoster(
  token: string,
  declared: readonly EtcdClusterMember[],
): Promise<RecordedRoster | undefined> {
  const state = await recordedState();
  const found = rosterStepOf(state, token);
  if (!found) return undefined;
  const { text, isUnproven } = found;
  const roster = readRoster(text);
  const haveAllJoined = isUnproven || (await hasHadQuorum(digestOfRoster(text)));
  const isChanging = !haveAllJoined && roster.exists === "yes";
  const runs = EtcdMemberRecord.readAll(state).filter((run) => run.token === token);
  const withDisk = declared
    .filter(({ host }) => host.kind === "ssh" && host.disk !== undefined)
    .map(({ memberName }) => memberName);
  return {
    ...roster,
    isUnproven,
    mayHaveData: haveAllJoined || isChanging,
    unjoined: isChanging ? unjoinedMembers(roster.members, runs, withDisk) : [],
  };
}

type Run = Pick<EtcdMemberRecord, "memberName" | "disk" | "vmSerial">;

/**
 * Returns the names of the members for whose recorded host no run of member.sh has succeeded. `runs`
 * are the records of the cluster's members, and `withDisk` names the members that have `disk`.
 */
export function unjoinedMembers(
  members: readonly RosterMember[],
  runs: readonly Run[],
  withDisk: readonly string[],
): string[] {
  const hasJoined = ({ memberName, hostId, made }: RosterMember, run: Run): boolean => {
    if (run.memberName !== memberName) return false;
    const recordedId = withDisk.includes(memberName) ? run.disk : run.vmSerial;
    return !made || recordedId === undefined || asHostId(recordedId) === hostId;
  };
  const unjoined = members.filter((member) => !runs.some((run) => hasJoined(member, run)));
  // A cluster whose first update has failed may have no recorded member at all.
  return unjoined.length === members.length ? [] : unjoined.map(({ memberName }) => memberName);
}

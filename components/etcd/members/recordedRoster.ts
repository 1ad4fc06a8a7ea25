import { createHash } from "node:crypto";
import { recordedVariables } from "../../host/access/lastRun.ts";
import { serialIn } from "../../host/machines/vmVariables.ts";
import { recordedOfType } from "../../internal/pulumi/recorded.ts";
import { recordedOutput } from "../../internal/shell/frame.ts";
import { parseAssignments } from "../../internal/shell/scriptText.ts";
import type { EtcdClusterMember } from "../args/args.ts";
import { asHostId, type LastRoster, type RosterMember, readRoster } from "./rosterRules.ts";

export interface RecordedRoster extends LastRoster {
  /**
   * True if an earlier dockernet release recorded this roster (the etcd cluster's membership). That
   * release's Pulumi state may lack the proof that the cluster has had a quorum. So the roster's
   * claim that the cluster is new (`exists no`) cannot be trusted, and the roster is recomputed.
   */
  readonly isOfEarlierRelease: boolean;
  /** False for a new cluster whose first quorum no update has recorded. */
  readonly mayHaveData: boolean;
}

type Variables = Readonly<Record<string, string>>;

export const digestOfRoster = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 16);

/**
 * True if the state records a successful run of quorum.sh for this roster. The run is found by its
 * variable, because the step's name and type change with its host.
 */
export async function hasHadQuorum(rosterDigest: string): Promise<boolean> {
  const runs = await recordedVariables();
  return runs.some((variables) => variables.ROSTER === rosterDigest);
}

/**
 * Reads the etcd cluster's roster (its recorded membership) from the Pulumi state. The roster is
 * looked up by the cluster's token, which stays the same when the resource is renamed or moved.
 */
export async function recordedRoster(
  token: string,
  declared: readonly EtcdClusterMember[],
): Promise<RecordedRoster | undefined> {
  const scripts = await recordedOfType<{ readonly stdin: string; readonly stdout: string }>(
    "command:local:Command",
  );
  const found = scripts
    .filter(({ urn }) => /:EtcdCluster\$.*-roster$/.test(urn))
    .find(({ stdout }) => stdout?.includes(`\ntoken ${token}\n`));
  if (!found) return undefined;
  const { stdin = "", stdout = "" } = found;
  const text = recordedOutput(stdout);
  const roster = readRoster(text);
  const isOfEarlierRelease = parseAssignments(stdin).TEXT === undefined;
  const haveAllJoined = isOfEarlierRelease || (await hasHadQuorum(digestOfRoster(text)));
  const isChanging = !haveAllJoined && roster.exists === "yes";
  const runs = (await recordedVariables()).filter(({ TOKEN }) => TOKEN === token);
  const withDisk = declared
    .filter(({ host }) => host.kind === "ssh" && host.disk !== undefined)
    .map(({ memberName }) => memberName);
  return {
    ...roster,
    isOfEarlierRelease,
    mayHaveData: haveAllJoined || isChanging,
    unjoined: isChanging ? unjoinedMembers(roster.members, runs, withDisk) : [],
  };
}

/**
 * Returns the names of the members for whose recorded host no run of member.sh has succeeded. `runs`
 * are the variables of the cluster's scripts, and `withDisk` names the members that have `disk`.
 */
export function unjoinedMembers(
  members: readonly RosterMember[],
  runs: readonly Variables[],
  withDisk: readonly string[],
): string[] {
  const hasJoined = ({ memberName, hostId, made }: RosterMember, run: Variables): boolean => {
    if (run.NAME !== memberName || run.PEER_PORT === undefined) return false;
    // Releases up to 1.4.0 have not recorded DISK.
    const recordedId = withDisk.includes(memberName) ? run.DISK : serialIn(run);
    return !made || recordedId === undefined || asHostId(recordedId) === hostId;
  };
  const unjoined = members.filter((member) => !runs.some((run) => hasJoined(member, run)));
  // A cluster whose first update has failed may have no recorded member at all.
  return unjoined.length === members.length ? [] : unjoined.map(({ memberName }) => memberName);
}

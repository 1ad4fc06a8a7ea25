import { refusal } from "../../internal/pulumi/sdk.ts";
import { valuesAfter } from "../../internal/shell/facts.ts";
import { digest } from "../../internal/util/digest.ts";
import { clientUrl, type MemberIdentity, memberLine, peerUrl } from "../args/settings.ts";

export interface RosterMember extends MemberIdentity {
  /** The host's `disk`, or else the serial of the host's VM, or else the host's address. */
  readonly hostId: string;
  /** True if Pulumi creates the member's host. A new `hostId` then means a new, empty disk. */
  readonly made: boolean;
}

/**
 * The part of an etcd cluster's roster (its recorded membership) that comes from the arguments of
 * EtcdCluster.
 */
export interface RosterSettings {
  readonly token: string;
  readonly members: readonly RosterMember[];
  /**
   * The name of the etcd member that the user asked to recover the cluster from, or empty. The name
   * is recorded in the Pulumi state, so that the recovery runs only once.
   */
  readonly continueFrom: string;
}

/** The membership of an etcd cluster, as recorded in the Pulumi state. */
export interface Roster extends RosterSettings {
  /**
   * `yes` if the cluster may be running, `no` if the cluster is new, and `lost` if every member has
   * lost its data.
   */
  readonly exists: "yes" | "no" | "lost";
  /**
   * `MEMBER INCIDENT_ID`: the member that the etcd cluster was last recovered from after losing its
   * quorum, and an id that tells this recovery from others. Empty if the cluster never needed a
   * recovery.
   */
  readonly recovery: string;
  /**
   * The cluster's former members, most recent first. A new member also contacts these when
   * searching for the running cluster.
   */
  readonly former: readonly RosterMember[];
}

/** The roster of the last update, with what the state shows about its members. */
export interface LastRoster extends Roster {
  /** The names of the members that have not joined with their recorded host, and so are no copy. */
  readonly unjoined?: readonly string[];
}

const MAX_FORMER_MEMBERS = 20;
/** The id of a recovery begins with this prefix if a replaced host has caused the recovery. */
const LOSS_PREFIX = "lost-";

/**
 * Returns the etcd cluster's new roster (its members, and whether to bootstrap, join or recover),
 * given the roster in the Pulumi state and the current settings.
 */
export function nextRoster(
  last: LastRoster | undefined,
  settings: RosterSettings,
  now: Date,
): Roster {
  const { token, members, continueFrom } = settings;
  const request = continueFrom && `${continueFrom} ${timeWord(now)}`;
  if (last?.token !== token) return { ...settings, exists: "no", recovery: request, former: [] };
  if (isAllDataLost(last, settings)) {
    return { ...settings, exists: "lost", recovery: request, former: [] };
  }
  const newRequest = continueFrom === last.continueFrom ? "" : request;
  const recovery = newRequest || survivor(last, members) || last.recovery;
  return { ...settings, exists: "yes", recovery, former: formerMembers(last, members) };
}

export const isAllDataLost = (
  last: LastRoster,
  { members, continueFrom }: RosterSettings,
): boolean => !copiesIn(last, continueFrom).some((old) => mayHaveData(old, members));

/**
 * Returns the members that may have the data. A member may have joined unrecorded, in an update that
 * was interrupted, so a person can vouch for that member with `continueFrom`.
 */
export const copiesIn = (
  { members, unjoined = [] }: LastRoster,
  continueFrom = "",
): RosterMember[] =>
  members.filter(({ memberName }) => memberName === continueFrom || !unjoined.includes(memberName));

/**
 * Formats a time as the id of an etcd cluster recovery. The id has no colons, because it becomes
 * part of a backup folder's name on the hosts.
 */
const timeWord = (time: Date): string =>
  time.toISOString().replace(/\.\d+/, "").replaceAll(":", "-");

/**
 * Returns the configured etcd member that has the same client URL as the recorded member `old`.
 */
const inPlaceOf = (old: RosterMember, members: readonly RosterMember[]): RosterMember | undefined =>
  members.find((each) => clientUrl(each) === clientUrl(old));

function mayHaveData(old: RosterMember, members: readonly RosterMember[]): boolean {
  if (!old.made) return true;
  const successor = inPlaceOf(old, members);
  return successor
    ? successor.hostId === old.hostId
    : members.some(({ hostId }) => hostId === old.hostId);
}

/**
 * Returns `MEMBER INCIDENT_ID` if this update loses a member, and leaves too few members with data
 * for a quorum. MEMBER is the first member that still has its data.
 */
function survivor(last: LastRoster, members: readonly RosterMember[]): string | undefined {
  const { members: before } = last;
  // A member that the user removed from the settings leaves the cluster in an orderly way, so that
  // member does not count as lost. A new VM may have another address, but has the member's name.
  const hasNamesake = (old: RosterMember): boolean =>
    members.some(({ memberName, made }) => made && memberName === old.memberName);
  const staying = before.filter((old) => inPlaceOf(old, members) || (old.made && hasNamesake(old)));
  const lost = staying.filter((old) => !mayHaveData(old, members));
  const keeping = staying.filter((old) => !lost.includes(old) && copiesIn(last).includes(old));
  const [first] = keeping;
  const emptyCount = staying.length - keeping.length;
  if (!first || lost.length === 0 || 2 * emptyCount < before.length) return undefined;
  // The incident's id becomes part of a folder's name, and must differ from the last incident's id.
  const incident = digest([last.recovery, ...lost.map(({ hostId }) => hostId)]);
  return `${first.memberName} ${LOSS_PREFIX}${incident}`;
}

/**
 * A member whose peer port changes is listed with its old URLs too, because the member answers at
 * the old port until its turn to restart.
 */
function formerMembers(last: Roster, members: readonly RosterMember[]): RosterMember[] {
  const hasSameUrls = (old: RosterMember): boolean => {
    const successor = inPlaceOf(old, members);
    return successor !== undefined && peerUrl(successor) === peerUrl(old);
  };
  const recorded = [...last.members, ...last.former];
  return recorded.filter((old) => !hasSameUrls(old)).slice(0, MAX_FORMER_MEMBERS);
}

/** Returns the member that the user has chosen with `continueFrom`, unless a loss has followed. */
export function chosenMember({ continueFrom, recovery }: Roster): string {
  const [name, incident] = recovery.split(" ");
  return name === continueFrom && !incident?.startsWith(LOSS_PREFIX) ? continueFrom : "";
}

/** Returns a warning if this update replaces so many hosts that the cluster loses its quorum. */
export function recoveryWarning(last: LastRoster | undefined, next: Roster): string | undefined {
  if (!last || next.exists !== "yes" || !survivor(last, next.members)) return undefined;
  const [name] = next.recovery.split(" ");
  return (
    "too many hosts were replaced to keep a quorum. The cluster is recovered from " +
    `the data of the member ${name}, and the other members rejoin`
  );
}

/**
 * Serializes an etcd cluster's roster (its membership) to the text that is stored in the Pulumi
 * state.
 */
export function rosterText({
  exists,
  token,
  continueFrom,
  recovery,
  members,
  former,
}: Roster): string {
  const lines = [`exists ${exists}`, `token ${token}`];
  if (continueFrom) lines.push(`asked ${continueFrom}`);
  if (recovery) lines.push(`alone ${recovery}`);
  for (const member of members) lines.push(`member ${rosterLine(member)}`);
  for (const member of former) lines.push(`former ${rosterLine(member)}`);
  return lines.join("\n");
}

/** A cloud's id may contain white space, which separates the fields of a roster. */
export const asHostId = (id: string): string => id.replace(/\s/g, encodeURIComponent);

export const rosterLine = (member: RosterMember): string =>
  `${memberLine(member)} ${member.hostId} ${member.made ? "made" : "own"}`;

/**
 * Parses an etcd cluster's recorded membership, as written by {@link rosterText}. Throws if a
 * member's line is malformed, because skipping that member could make it seem that no member has
 * data any more.
 */
export function readRoster(text: string): Roster {
  const valuesOf = (key: string): string[] => valuesAfter(text, key);
  return {
    exists: (["yes", "lost"] as const).find((word) => valuesOf("exists").includes(word)) ?? "no",
    token: valuesOf("token")[0] ?? "",
    continueFrom: valuesOf("asked")[0] ?? "",
    recovery: valuesOf("alone")[0] ?? "",
    members: valuesOf("member").map(readMember),
    former: valuesOf("former").map(readMember),
  };
}

function readMember(line: string): RosterMember {
  const [, memberName, scheme, address, client, peer, hostId, kind] =
    /^(\S+) (https?):\/\/([^:]+):(\d+) https?:\/\/[^:]+:(\d+) (\S+) (made|own)$/.exec(line) ?? [];
  if (memberName === undefined || address === undefined || hostId === undefined) {
    throw refusal(
      `cannot read the etcd member ${JSON.stringify(line)} in the state; restore a copy of the state`,
    );
  }
  const ports = { clientPort: Number(client), peerPort: Number(peer) };
  return { memberName, address, ...ports, tls: scheme === "https", hostId, made: kind === "made" };
}

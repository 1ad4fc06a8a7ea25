import { clientUrl, type MemberIdentity, memberLine } from "./settings.ts";

/** A member with its host. */
export interface RosterMember extends MemberIdentity {
  /** Id of the host: that of the resource which makes it, else its address. */
  readonly hostId: string;
  /** Whether Pulumi makes the host: with another id it has another, empty disk. */
  readonly made: boolean;
}

/** The part of a roster that the program declares. */
export interface RosterSettings {
  readonly token: string;
  readonly members: readonly RosterMember[];
  /**
   * The member that is asked to go on alone, or empty. It is recorded, so that this happens once.
   */
  readonly continueFrom: string;
}

/** What the state knows about the membership of an etcd cluster. */
export interface Roster extends RosterSettings {
  /** `yes` if the cluster may be alive, `no` if it is new, `lost` if all of its data is lost. */
  readonly exists: "yes" | "no" | "lost";
  /**
   * The member that went on without the others, and a word for the incident; empty if none ever
   * did.
   */
  readonly alone: string;
  /** Earlier members, latest first. A new member asks them, too, for the running cluster. */
  readonly former: readonly RosterMember[];
}

const MOST_FORMER = 20;

/** The roster after a change of the settings. */
export function nextRoster(last: Roster | undefined, settings: RosterSettings, now: Date): Roster {
  const { token, members, continueFrom } = settings;
  const request = continueFrom && `${continueFrom} ${timeWord(now)}`;
  if (last?.token !== token) return { ...settings, exists: "no", alone: request, former: [] };
  if (!last.members.some((old) => mayHaveData(old, members))) {
    return { ...settings, exists: "lost", alone: request, former: [] };
  }
  const newRequest = continueFrom === last.continueFrom ? "" : request;
  const alone = newRequest || survivor(last.members, members) || last.alone;
  return { ...settings, exists: "yes", alone, former: formerMembers(last, members) };
}

/** Part of a folder's name on the hosts. */
const timeWord = (time: Date): string =>
  time.toISOString().replace(/\.\d+/, "").replaceAll(":", "-");

/** A roster knows a member by its client URL. */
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
 * The first member that has its data, if too few have theirs for a quorum. The incident is named
 * after the lost hosts.
 */
function survivor(
  before: readonly RosterMember[],
  members: readonly RosterMember[],
): string | undefined {
  // A member that is removed from the settings leaves with its data, so it does not count as lost.
  const staying = before.filter((old) => inPlaceOf(old, members));
  const lost = staying.filter((old) => !mayHaveData(old, members));
  const first = staying.find((old) => !lost.includes(old));
  if (!first || 2 * lost.length < before.length) return undefined;
  return `${first.memberName} lost-${lost.map(({ hostId }) => hostId.slice(0, 12)).join("-")}`;
}

const formerMembers = (last: Roster, members: readonly RosterMember[]): RosterMember[] =>
  [...last.members, ...last.former].filter((old) => !inPlaceOf(old, members)).slice(0, MOST_FORMER);

/**
 * What the loss of hosts does to a cluster in this change, in words; undefined if it keeps its
 * quorum.
 */
export function lossWarning(last: Roster | undefined, next: Roster): string | undefined {
  if (next.exists === "lost")
    return "the hosts of all its members were replaced, and their data is lost: it starts empty";
  if (!last || next.exists === "no" || !survivor(last.members, next.members)) return undefined;
  const [name] = next.alone.split(" ");
  return `too many hosts were replaced for a quorum: the member ${name} goes on with its data, and the others join it`;
}

/** A roster as the state has it. */
export const rosterText = ({
  exists,
  token,
  continueFrom,
  alone,
  members,
  former,
}: Roster): string =>
  [
    `exists ${exists}`,
    `token ${token}`,
    ...(continueFrom ? [`asked ${continueFrom}`] : []),
    ...(alone ? [`alone ${alone}`] : []),
    ...members.map((each) => `member ${rosterLine(each)}`),
    ...former.map((each) => `former ${rosterLine(each)}`),
  ].join("\n");

export const rosterLine = (member: RosterMember): string =>
  `${memberLine(member)} ${member.hostId} ${member.made ? "made" : "own"}`;

/** Throws if a member cannot be read: without it, the cluster could seem lost. */
export function readRoster(text: string): Roster {
  const all = (key: string): string[] =>
    text
      .split("\n")
      .flatMap((line) => (line.startsWith(`${key} `) ? line.slice(key.length + 1) : []));
  return {
    exists: (["yes", "lost"] as const).find((word) => all("exists").includes(word)) ?? "no",
    token: all("token")[0] ?? "",
    continueFrom: all("asked")[0] ?? "",
    alone: all("alone")[0] ?? "",
    members: all("member").map(readMember),
    former: all("former").map(readMember),
  };
}

function readMember(line: string): RosterMember {
  const [, memberName, scheme, address, client, peer, hostId, kind] =
    /^(\S+) (https?):\/\/([^:]+):(\d+) https?:\/\/[^:]+:(\d+) (\S+) (made|own)$/.exec(line) ?? [];
  if (memberName === undefined || address === undefined || hostId === undefined) {
    throw new Error(
      `cannot read the etcd member ${JSON.stringify(line)} in the state; restore a copy of the state`,
    );
  }
  const ports = { clientPort: Number(client), peerPort: Number(peer) };
  return { memberName, address, ...ports, tls: scheme === "https", hostId, made: kind === "made" };
}

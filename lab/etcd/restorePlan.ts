import { resolve } from "node:path";
import {
  counted,
  hasHadClients,
  type StoredResource,
  stripControlCharacters,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { backupsIn, isTrusted } from "./backupFolder.ts";
import { megabytes, type OperatedCluster, type Progress } from "./cluster.ts";
import { inspectMember, type KeyComparison, type MemberInspection } from "./inspect.ts";
import { formatKeyCounts, readableKey } from "./keys.ts";
import { type Backup, readBackup } from "./readBackup.ts";
import { readSnapshot, snapshotNameOf } from "./snapshotFile.ts";

export interface RestorePlan {
  readonly cluster: OperatedCluster;
  readonly file: string;
  readonly backup: Backup;
  /** In the order of the cluster's members. */
  readonly members: readonly MemberInspection[];
  /** What the restore would lose, or why it is not needed. A risk needs `--overwrite`. */
  readonly risks: readonly string[];
}

/** Reads a backup, by default the newest. Throws a LabError if the backup cannot be restored. */
export async function planRestore(
  cluster: OperatedCluster,
  given: string | undefined,
  progress: Progress,
): Promise<RestorePlan> {
  const file = given === undefined ? newestBackup(cluster) : resolve(given);
  const snapshotName = await snapshotNameOf(file);
  const backup = snapshotName
    ? await readSnapshot(cluster, file, snapshotName, progress)
    : await readBackup(file, progress);
  progress.show("comparing the members' keys with the backup");
  const members = await Promise.all(cluster.members.map((host) => inspectMember(host, backup)));
  const reasons = restoreBlockers(backup, members);
  if (reasons.length > 0) throw cannotRestore(file, reasons);
  const risks = [...sourceRisks(cluster, backup, members), ...restoreWarnings(backup, members)];
  return { cluster, file, backup, members, risks };
}

/** Returns the reasons why the file may not have this cluster's data. */
function sourceRisks(
  { backupsFolder }: OperatedCluster,
  { manifest, isSnapshot }: Backup,
  members: readonly MemberInspection[],
): string[] {
  if (isSnapshot && isFromOtherCluster({ manifest }, members))
    return ["the snapshot is of another cluster"];
  if (!manifest.doubt) return [];
  const trusted = backupsIn(backupsFolder).findLast(isTrusted);
  const other = trusted ? `. The newest backup without a doubt is ${trusted}` : "";
  return [`the backup is doubtful: ${stripControlCharacters(manifest.doubt)}${other}`];
}

export const cannotRestore = (file: string, reasons: readonly string[]): LabError =>
  new LabError(`${file} cannot be restored: ${reasons.join("; ")}; nothing was changed`);

function newestBackup({ backupsFolder, commands }: OperatedCluster): string {
  const file = backupsIn(backupsFolder).at(-1);
  if (file) return file;
  throw new LabError(
    `there is no backup in ${backupsFolder}; name a file written by ${commands.backup}`,
  );
}

/** A restore unpacks a backup beside its files, and etcd then preallocates its next log file. */
const DISK_SPACE_FACTOR = 2;
/** The size of a log file. A backup without the v2 API has none, and the restore makes one. */
const LOG_BYTES = 64e6;

/** True if the backup is from a different etcd cluster: the token or the members differ. */
export const isFromOtherCluster = (
  { manifest }: Pick<Backup, "manifest">,
  members: readonly MemberInspection[],
): boolean =>
  members.length !== Object.keys(manifest.members).length ||
  members.some(
    ({ name, peer, token }) => token !== manifest.token || manifest.members[name] !== peer,
  );

/** Returns the reasons why a backup cannot be restored on these etcd members, if any. */
export function restoreBlockers(
  { manifest, unpackedBytes }: Pick<Backup, "manifest" | "unpackedBytes">,
  members: readonly MemberInspection[],
): string[] {
  const neededBytes = DISK_SPACE_FACTOR * Math.max(unpackedBytes, LOG_BYTES);
  if (members.some(({ restore }) => restore === "running")) return ["another restore is running"];
  const reasons: string[] = [];
  for (const { name, version, servesV2, free } of members) {
    if (minor(version) !== minor(manifest.etcd))
      reasons.push(`it was taken from etcd ${manifest.etcd}, and ${name} has etcd ${version}`);
    if (manifest.keys.v2 > 0 && !servesV2)
      reasons.push(`it has keys of the v2 API, and ${name} runs with enableV2: false`);
    const hasSpace = free >= neededBytes;
    if (!hasSpace) {
      reasons.push(
        `${name} has ${megabytes(free)} of free disk space for etcd, ` +
          `and the restore needs ${megabytes(neededBytes)}`,
      );
    }
  }
  return reasons;
}

/** True if the restored member must close its v2 API, which the backup may have open. */
export const needsV2Lock = (
  { token, servesV2 }: Pick<MemberInspection, "token" | "servesV2">,
  state: readonly StoredResource[],
): boolean => servesV2 && hasHadClients(state, token);

const minor = (version: string): string => version.split(".").slice(0, 2).join(".");

/**
 * Returns warnings that a restore would lose newer data, or is unnecessary. Returns no warnings if
 * the cluster's data is already lost, and none for what an unfinished restore has done.
 */
export function restoreWarnings(
  backup: Pick<Backup, "manifest" | "isSnapshot">,
  members: readonly MemberInspection[],
): string[] {
  const isNeeded =
    isFromOtherCluster(backup, members) ||
    members.some(({ withdrawn }) => withdrawn) ||
    !members.some(({ healthy, keys }) => healthy && keys?.holdsBackup);
  // A snapshot may be much older than its file.
  const taken = new Date(backup.isSnapshot ? 0 : backup.manifest.time);
  const losses = members.flatMap((member) => lossOn(member, taken, keepsNetworks(members)) ?? []);
  return isNeeded
    ? losses
    : ["the cluster is healthy and holds every key of the backup", ...losses];
}

/** True if the restore takes the engines' keys from a running member, and not from the backup. */
export const keepsNetworks = (members: readonly MemberInspection[]): boolean =>
  members.some(({ healthy }) => healthy);

/** Describes the keys of the member `name` that a restore would lose, if there are any. */
export function newerKeysOn(
  name: string,
  { newerOfUser, newerOfEngines }: KeyComparison,
  keepsEngineKeys: boolean,
): string | undefined {
  const lost = keepsEngineKeys ? [newerOfUser] : [newerOfUser, newerOfEngines];
  const count = lost.reduce((sum, each) => sum + each.count, 0);
  const example = lost.find((each) => each.example)?.example;
  return (
    example &&
    `${name} holds ${counted(count, "key")} that the backup lacks ` +
      `or has with another value, such as ${readableKey(example)}`
  );
}

function lossOn(
  member: MemberInspection,
  taken: Date,
  keepsEngineKeys: boolean,
): string | undefined {
  const { name, healthy, running, written, withdrawn, keys } = member;
  const isDataUsable = member.complaint === "";
  if (keys) return newerKeysOn(name, keys, keepsEngineKeys);
  if (healthy || (running && isDataUsable))
    return `${name} is running, but its keys cannot be read`;
  if (!isDataUsable || !written || written <= taken) return undefined;
  if (withdrawn && written <= withdrawn) return undefined;
  return `${name} does not run, and its data was written after the backup, at ${written.toISOString()}`;
}

/** Returns one line that describes an etcd member's quorum and data, for the restore's plan. */
export function describeMemberState({
  name,
  running,
  healthy,
  written,
  complaint,
  keys,
}: MemberInspection): string {
  const usable = complaint === "" ? "" : `, which etcd cannot use (${complaint})`;
  const data = written === undefined ? "no data" : `data written ${written.toISOString()}${usable}`;
  const knownQuorum = healthy ? "running with a quorum" : "running without a quorum";
  const quorum = healthy === undefined ? "running, quorum unknown" : knownQuorum;
  return `${name}: ${running ? quorum : "not running"}, ${keys ? formatKeyCounts(keys.counts) : data}`;
}

/** True if the cluster's authentication is on. A member without a quorum may be out of date. */
export function authenticates(members: readonly MemberInspection[]): boolean {
  const withQuorum = members.filter(({ healthy }) => healthy);
  return (withQuorum.length > 0 ? withQuorum : members).some((each) => each.hasAuthentication);
}

/** Returns the steps of a restore in order, as text to show to the user. */
export function restoreSteps(members: readonly MemberInspection[]): string[] {
  const names = members.map(({ name }) => name);
  const [first, ...others] = names;
  const [starter] = members;
  const revision = starter?.movesRevision
    ? "move the revision on, so that etcd cancels every watch of v3 keys that resumes"
    : `go back to the backup's revision, because etcd ${starter?.version} cannot move it on: ` +
      "restart your clients afterwards, or their watches miss changes";
  return [
    revision,
    ...(authenticates(members) ? ["keep the authentication on"] : []),
    `stop etcd on ${names.join(", ")}, and set the data aside`,
    `start ${first} from the backup, as a new cluster of one`,
    ...others.map((name) => `let ${name} join it`),
  ];
}

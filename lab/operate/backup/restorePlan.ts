import {
  counted,
  REMOTE_COMMAND,
  type StoredResource,
  scriptRunOf,
  stepNameOf,
} from "../../../components/internal/index.ts";
import {
  digestOf,
  type EtcdKey,
  formatKeyCounts,
  keysWithOtherValue,
  readableKey,
} from "../../hosts/etcd/keys.ts";
import { megabytes } from "../../hosts/etcd/room.ts";
import type { Backup } from "./backupFile.ts";

export interface MemberInspection {
  readonly name: string;
  readonly peer: string;
  readonly version: string;
  readonly token: string;
  /** The free bytes on the file system that holds the member's data. */
  readonly free: number;
  /** The time of the last write to the member's data; undefined if the member has no data. */
  readonly written: Date | undefined;
  /** The error that etcd logs if it cannot use the member's data; empty otherwise. */
  readonly complaint: string;
  readonly running: boolean;
  /** True if the etcd member has a quorum. */
  readonly healthy: boolean;
  /** The etcd member's keys, read without requiring a quorum; undefined if they cannot be read. */
  readonly keys: readonly EtcdKey[] | undefined;
}

/**
 * A restore needs this multiple of the backup's unpacked size as free disk space, because etcd
 * preallocates its next log file right after it starts from the restored log.
 */
const DISK_SPACE_FACTOR = 2;

/** True if the backup is from a different etcd cluster: the token or the members differ. */
export const isFromOtherCluster = (
  { manifest }: Backup,
  members: readonly MemberInspection[],
): boolean =>
  members.length !== Object.keys(manifest.members).length ||
  members.some(
    ({ name, peer, token }) => token !== manifest.token || manifest.members[name] !== peer,
  );

/** An overlay network's scripts print the network's id, except those that read a host's MTU. */
const printsNetworkId = (resource: StoredResource): boolean =>
  resource.urn.includes(":OverlayNetwork$") &&
  resource.type === REMOTE_COMMAND &&
  !/-mtu-\d+$/.test(stepNameOf(resource));

/** True if the backup contains every overlay network that is recorded in the Pulumi state. */
export const backupHasNetworks = (
  { keys }: Backup,
  resources: readonly StoredResource[],
): boolean =>
  resources
    .filter(printsNetworkId)
    .map((script) => scriptRunOf(script).output)
    .every((id) => keys.some(({ key }) => key === `/docker/network/v1.0/network/${id}`));

/**
 * True if an etcd key was written by a Docker engine or by the EtcdCluster component. A restore can
 * carry the current values of these keys over from a running member.
 */
const isInfrastructureKey = ({ api, key }: EtcdKey): boolean =>
  api === "v2"
    ? key.startsWith("/docker/")
    : Buffer.from(key, "base64").toString("latin1").startsWith("dockernet/");

/** Returns the reasons why a backup cannot be restored on these etcd members, if any. */
export function restoreBlockers(
  environment: string,
  backup: Backup,
  members: readonly MemberInspection[],
  unpackedBytes: number,
): string[] {
  const { manifest } = backup;
  if (manifest.environment !== environment)
    return [`it is a backup of the environment ${manifest.environment}`];
  const neededBytes = DISK_SPACE_FACTOR * unpackedBytes;
  const reasons: string[] = [];
  for (const { name, version, free } of members) {
    if (minor(version) !== minor(manifest.etcd))
      reasons.push(`it was taken from etcd ${manifest.etcd}, and ${name} has etcd ${version}`);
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

const minor = (version: string): string => version.split(".").slice(0, 2).join(".");

/**
 * Returns warnings that a restore would lose newer data, or is unnecessary. Returns no warnings if
 * the cluster's data is already lost.
 */
export function restoreWarnings(backup: Backup, members: readonly MemberInspection[]): string[] {
  const { manifest, keys } = backup;
  // A restore keeps Docker's current networks by copying their keys from a healthy etcd member. If
  // no member is healthy, the networks created after the backup are lost like any other newer key.
  const hasHealthyMember = members.some(({ healthy }) => healthy);
  const isOverwritten = (key: EtcdKey) => !(hasHealthyMember && isInfrastructureKey(key));
  const holdsBackup = (member: MemberInspection) =>
    member.healthy &&
    keysWithOtherValue(keys.filter(isOverwritten), member.keys ?? []).length === 0;

  const warnings: string[] = [];
  if (!isFromOtherCluster(backup, members) && members.some(holdsBackup))
    warnings.push("the cluster is healthy and holds every key of the backup");
  for (const member of members) {
    const { name, healthy, running, written } = member;
    const isDataUsable = member.complaint === "";
    if (member.keys === undefined && (healthy || (running && isDataUsable))) {
      warnings.push(`${name} is running, but its keys cannot be read`);
      continue;
    }
    const changed = keysWithOtherValue(member.keys ?? [], keys).filter(isOverwritten);
    const [example] = changed;
    if (example) {
      warnings.push(
        `${name} holds ${counted(changed.length, "key")} that the backup lacks ` +
          `or has with another value, such as ${readableKey(example)}`,
      );
    } else if (!running && isDataUsable && written && written > new Date(manifest.time)) {
      warnings.push(
        `${name} does not run, and its data was written after the backup, ` +
          `at ${written.toISOString()}`,
      );
    }
  }
  return warnings;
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
  const quorum = healthy ? "running with a quorum" : "running without a quorum";
  return `${name}: ${running ? quorum : "not running"}, ${keys ? formatKeyCounts(digestOf(keys)) : data}`;
}

/** Returns the steps of a restore in order, as text to show to the user. */
export function restoreSteps([first, ...others]: readonly MemberInspection[]): string[] {
  const all = [first, ...others].flatMap((each) => each?.name ?? []);
  return [
    `stop etcd on ${all.join(", ")}, and set the data aside`,
    `start ${first?.name} from the backup, as a new cluster of one`,
    ...others.map(({ name }) => `let ${name} join it`),
    "run every check, and repair the engines' networks if some fail",
  ];
}

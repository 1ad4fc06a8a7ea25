import type { Facts } from "../../components/internal/index.ts";
import { type EtcdHost, etcdStream, factsUntil, quorumIn } from "../hosts/etcd/script.ts";
import {
  type EtcdKey,
  type KeyCounts,
  listedKeys,
  nameBytesOf,
  pairsOf,
  type SortedKeys,
  UnlistedKeys,
} from "./keys.ts";
import type { Backup } from "./readBackup.ts";

export const RESTORE_SCRIPT = new URL("restore.sh", import.meta.url);

/** Keys that a member has, and that the backup lacks or has with another value. */
export interface NewerKeys {
  count: number;
  example?: EtcdKey;
}

/** How a member's keys differ from those of a backup. */
export interface KeyComparison {
  readonly counts: KeyCounts;
  readonly newerOfUser: NewerKeys;
  /** A restore can carry the keys of the Docker engines over from a member with a quorum. */
  readonly newerOfEngines: NewerKeys;
  /** True if the member has each of the user's keys in the backup, with the same value. */
  holdsBackup: boolean;
}

export interface MemberInspection {
  readonly name: string;
  readonly peer: string;
  readonly version: string;
  readonly token: string;
  readonly servesV2: boolean;
  /** The free bytes on the file system that holds the member's data. */
  readonly free: number;
  /** The time of the last write to the member's data; undefined if the member has no data. */
  readonly written: Date | undefined;
  /** The time at which an unfinished restore of this backup has stopped the member. */
  readonly withdrawn: Date | undefined;
  /** The state of a restore of any backup; undefined if there is none. */
  readonly restore: "running" | "unfinished" | undefined;
  readonly hasAuthentication: boolean;
  /** False if the member's etcd is too old to move a restored revision on. */
  readonly movesRevision: boolean;
  /** The error that etcd logs if it cannot use the member's data; empty otherwise. */
  readonly complaint: string;
  readonly running: boolean;
  /** True if the etcd member has a quorum; undefined if the member's host cannot tell. */
  readonly healthy: boolean | undefined;
  /** Undefined if the member's keys cannot be read. Reading them needs no quorum. */
  readonly keys: KeyComparison | undefined;
}

/** Returns the variable BACKUP of restore.sh. */
export const idOf = ({ parts }: Pick<Backup, "parts">): string =>
  parts.map(({ sha256 }) => sha256).join("-");

/** The running cluster may be much larger than the backup. etcd recommends at most 8 GB. */
export const LARGEST_DATABASE = 8e9;

export const timeIn = ({ get }: Facts, key: string): Date | undefined =>
  get(key) ? new Date(Number(get(key)) * 1_000) : undefined;

/** Inspects an etcd member before a restore, without changing anything. */
export function inspectMember(host: EtcdHost, backup: Backup): Promise<MemberInspection> {
  const variables = { BACKUP: idOf(backup) };
  const call = { script: RESTORE_SCRIPT, verb: "look", variables, bytes: LARGEST_DATABASE };
  return etcdStream(host, call, async (output) => {
    const facts = await factsUntil(output, "keys");
    const { get } = facts;
    const keys = await compareKeys(listedKeys(output, host.name), backup.keys()).catch((error) => {
      if (error instanceof UnlistedKeys) return undefined;
      throw error;
    });
    return {
      name: host.name,
      peer: host.peer,
      version: get("version") ?? "",
      token: get("token") ?? "",
      servesV2: get("v2") === "yes",
      free: Number(get("free") ?? 0),
      written: timeIn(facts, "written"),
      withdrawn: timeIn(facts, "withdrawn"),
      restore: (["running", "unfinished"] as const).find((state) => state === get("restore")),
      hasAuthentication: get("authentication") === "on",
      movesRevision: get("moves") === "yes",
      complaint: get("complaint") ?? "",
      running: get("running") === "yes",
      healthy: quorumIn(facts),
      keys,
    };
  });
}

/** Compares the data of a member that the restore `runId` has stopped with the backup. */
export function compareStoppedMember(
  host: EtcdHost,
  backup: Backup,
  runId: string,
): Promise<KeyComparison> {
  const variables = { RUN: runId };
  const call = { script: RESTORE_SCRIPT, verb: "list_stopped", variables, bytes: LARGEST_DATABASE };
  return etcdStream(host, call, async (output) => {
    await factsUntil(output, "keys");
    return compareKeys(listedKeys(output, host.name), backup.keys());
  });
}

export async function compareKeys(member: SortedKeys, backup: SortedKeys): Promise<KeyComparison> {
  const found: KeyComparison = {
    counts: { v2: 0, v3: 0 },
    newerOfUser: { count: 0 },
    newerOfEngines: { count: 0 },
    holdsBackup: true,
  };
  for await (const [current, saved] of pairsOf(member, backup)) {
    if (current) found.counts[current.api] += 1;
    if (current?.value === saved?.value) continue;
    const writer = writerOf((current ?? saved) as EtcdKey);
    if (saved && writer === "user") found.holdsBackup = false;
    if (!current || writer === "component") continue;
    const newer = writer === "user" ? found.newerOfUser : found.newerOfEngines;
    newer.count += 1;
    newer.example ??= current;
  }
  return found;
}

/** A restore writes the key of the component `EtcdCluster` anew. */
function writerOf(key: EtcdKey): "user" | "engine" | "component" {
  const name = nameBytesOf(key).toString();
  if (key.api === "v2") return name.startsWith("/docker/") ? "engine" : "user";
  return name.startsWith("dockernet/") ? "component" : "user";
}

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import * as z from "zod";
import { writeDurably } from "../../../toolchain/copies.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";
import { Digest, digestOf, EtcdKey } from "../../hosts/etcd/keys.ts";
import { parseJsonOrUndefined } from "../../hosts/readJson.ts";
import { packArchive, unpackArchive, unpackedLength } from "./archive.ts";

/**
 * The file in a backup that a restore starts etcd from. The file has raft's snapshots and log, and
 * covers both the v2 and the v3 keys.
 */
export const BACKUP_DATA_FILE = "data.tgz";
/**
 * The file in a backup with the compressed output of `etcdctl snapshot save`. The snapshot has only
 * the v3 keys, and is included for use with etcd's own tools.
 */
const SNAPSHOT = "snapshot.db.gz";
const KEYS = "keys.json";
const MANIFEST = "manifest.json";
const FORMAT = 1;
/** The maximum size of a backup file. The size is limited because the file is read into memory. */
const MAX_GIB = 0.5;
/**
 * The maximum size of a backup's data after unpacking. With etcd's default quota the database has
 * up to 2 GiB, and the raft logs come on top.
 */
const MAX_UNPACKED_GIB = 3;

const Sum = z.strictObject({ bytes: z.int(), sha256: z.string().regex(/^[0-9a-f]{64}$/) });

/** The manifest that describes a backup. The manifest is the first file in the backup's archive. */
const Manifest = z.strictObject({
  format: z.literal(FORMAT),
  environment: z.string(),
  time: z.iso.datetime(),
  /** The version of etcd that the backup was taken from. */
  etcd: z.string(),
  /** The token (`--initial-cluster-token`) of the etcd cluster that was backed up. */
  token: z.string(),
  /** The name of the etcd member whose data was copied. */
  source: z.string(),
  /** The peer URL of each etcd member, by member name. */
  members: z.record(z.string(), z.string()),
  keys: Digest,
  files: z.strictObject({ [BACKUP_DATA_FILE]: Sum, [SNAPSHOT]: Sum, [KEYS]: Sum }),
});
export type Manifest = z.infer<typeof Manifest>;

export interface Backup {
  readonly manifest: Manifest;
  /** All etcd keys in the backup, except keys that expire. */
  readonly keys: readonly EtcdKey[];
  /** The folder `data` that `etcdctl backup` writes, as a compressed tar archive. */
  readonly data: Buffer;
}

/** The data that was copied from an etcd cluster, before it is packed into a backup file. */
export interface ClusterData extends Omit<Manifest, "format" | "keys" | "files"> {
  readonly keys: readonly EtcdKey[];
  readonly data: Buffer;
  readonly snapshot: Buffer;
}

const sumOf = (content: Buffer) => ({
  bytes: content.length,
  sha256: createHash("sha256").update(content).digest("hex"),
});

/** Packs an etcd cluster's data into a tar archive, which is the content of a backup file. */
export function packBackup({ keys, data, snapshot, ...about }: ClusterData): Buffer {
  const list = Buffer.from(JSON.stringify(keys));
  const files = {
    [BACKUP_DATA_FILE]: sumOf(data),
    [SNAPSHOT]: sumOf(snapshot),
    [KEYS]: sumOf(list),
  };
  const manifest: Manifest = { format: FORMAT, ...about, keys: digestOf(keys), files };
  return packArchive(
    [
      { name: MANIFEST, content: Buffer.from(`${JSON.stringify(manifest, undefined, 2)}\n`) },
      { name: BACKUP_DATA_FILE, content: data },
      { name: SNAPSHOT, content: snapshot },
      { name: KEYS, content: list },
    ],
    new Date(about.time),
  );
}

/** Parses and verifies a backup file's content. Throws a LabError if the backup is unusable. */
export function unpackBackup(content: Buffer, file: string): Backup {
  const refuse = (why: string) =>
    new LabError(`${file} is not a usable backup: ${why}; use another file`);
  if (content.length === 0) throw refuse("it is empty");
  const files = unpackArchive(content);
  if (!files) throw refuse("it is not a tar archive, or it is truncated");
  const named = new Map(files.map((each) => [each.name, each.content]));
  const jsonIn = (name: string) => parseJsonOrUndefined(named.get(name)?.toString("utf8"));
  const manifest = Manifest.safeParse(jsonIn(MANIFEST));
  if (!manifest.success)
    throw refuse(`its ${MANIFEST} is missing, damaged or from another version of dockernet`);
  for (const [name, sum] of Object.entries(manifest.data.files)) {
    const found = named.get(name);
    if (!found) throw refuse(`it lacks ${name}`);
    const { bytes, sha256 } = sumOf(found);
    if (bytes !== sum.bytes || sha256 !== sum.sha256)
      throw refuse(`${name} is damaged: its SHA-256 does not match the manifest`);
  }
  const keys = z.array(EtcdKey).safeParse(jsonIn(KEYS));
  if (!keys.success || digestOf(keys.data).sha256 !== manifest.data.keys.sha256)
    throw refuse(`${KEYS} is damaged`);
  return {
    manifest: manifest.data,
    keys: keys.data,
    data: named.get(BACKUP_DATA_FILE) ?? Buffer.alloc(0),
  };
}

/**
 * Returns how many bytes a backup's data occupies on an etcd member's disk after unpacking. Throws
 * a LabError if the data is damaged or too large.
 */
export async function unpackedBytes({ data }: Pick<Backup, "data">): Promise<number> {
  const length = await unpackedLength(data, MAX_UNPACKED_GIB * 2 ** 30).catch(() => 0);
  if (length) return length;
  throw new LabError(
    length === 0
      ? `the backup's ${BACKUP_DATA_FILE} is damaged; use another file`
      : `the data unpacks to more than ${MAX_UNPACKED_GIB} GiB, ` +
          `the limit of lab backup and lab restore; use etcdctl snapshot`,
  );
}

/** Reads a backup; throws a LabError if the file is missing or not a backup. */
export function readBackup(file: string): Backup {
  let content: Buffer;
  try {
    const found = statSync(file);
    if (!found.isFile()) throw new Error("it is not a file");
    if (found.size > MAX_GIB * 2 ** 30)
      throw new Error(`it is larger than ${MAX_GIB} GiB, so it is not a backup`);
    content = readFileSync(file);
  } catch (error) {
    throw new LabError(`${file} could not be read: ${(error as Error).message}`);
  }
  return unpackBackup(content, file);
}

export const backupsFolder = (environment: string): string =>
  join(PROJECT, ".dockernet", "backups", environment);

/** Returns the file name of a backup taken at `time`, such as `etcd-2026-11-24T16-21-27Z.tar`. */
export const backupName = (time: Date): string =>
  `etcd-${time
    .toISOString()
    .replace(/\.\d+Z$/, "Z")
    .replaceAll(":", "-")}.tar`;
const BACKUP_NAME = /^etcd-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ\.tar$/;

/** Writes a backup file atomically, readable only by its owner. Throws if the file exists. */
export function writeBackup(file: string, content: Buffer): void {
  refuseExistingFile(file);
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeDurably(file, content);
}

export function refuseExistingFile(file: string): void {
  if (existsSync(file)) throw new LabError(`${file} exists already; choose another file`);
}

/** Returns the file names that are names of backups, oldest backup first. */
export const backupFileNames = (names: readonly string[]): string[] =>
  names.filter((name) => BACKUP_NAME.test(name)).sort();

/** Removes all but the newest `keep` backups of a folder; returns the removed files. */
export function pruneBackups(folder: string, keep: number): string[] {
  const files = backupFileNames(readdirSync(folder))
    .slice(0, -keep)
    .map((name) => join(folder, name));
  for (const file of files) rmSync(file, { force: true });
  return files;
}

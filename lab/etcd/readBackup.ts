import { createHash } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { extract } from "tar-stream";
import * as z from "zod";
import { LabError } from "../hosts/errors.ts";
import { parseJsonOrUndefined } from "../hosts/readJson.ts";
import { type Progress, withShownBytes } from "./cluster.ts";
import { compareNames, EtcdKey, type SortedKeys } from "./keys.ts";
import {
  type About,
  DATA,
  KEY_ARRAY,
  KEY_LINES,
  MANIFEST,
  Manifest,
  SNAPSHOT,
  type Sum,
} from "./manifest.ts";

/** A file inside of a backup. */
export interface StoredPart extends Sum {
  readonly name: string;
  /** The size after gunzip; 0 for a file that is not compressed, or is damaged. */
  readonly unpackedBytes: number;
  read(): Readable;
}

export interface Backup {
  readonly manifest: About;
  /** True for a file from `etcdctl snapshot save`, whose manifest has the time of the file. */
  readonly isSnapshot?: boolean;
  /** The files from which a member starts. */
  readonly parts: readonly StoredPart[];
  /** The size of those files on a member's disk. */
  readonly unpackedBytes: number;
  keys(): SortedKeys;
}

const BLOCK = 512;
const CHUNK_BYTES = 2 ** 18;
const MAX_MANIFEST_BYTES = 2 ** 20;

/** Verifies a backup against its manifest. Throws a LabError if the backup is unusable. */
export async function readBackup(file: string, progress?: Pick<Progress, "show">): Promise<Backup> {
  const refuse = (why: string) =>
    new LabError(`${file} is not a usable backup: ${why}; use another file`);
  const size = sizeOf(file);
  if (size === 0) throw refuse("it is empty");
  const found = await measureParts(file, size, progress).catch((error) => {
    throw error.syscall
      ? error
      : refuse("it is neither a tar archive nor a snapshot of etcd, or it is truncated");
  });
  const manifest = await manifestIn(found.get(MANIFEST));
  if (!manifest)
    throw refuse(`its ${MANIFEST} is missing, damaged or from another version of dockernet`);

  const listed = Object.entries(manifest.files).map(([name, sum]) => {
    const part = found.get(name);
    if (!part) throw refuse(`it lacks ${name}`);
    if (part.sha256 === sum?.sha256) return part;
    throw refuse(`${name} is damaged: its SHA-256 does not match the manifest`);
  });
  const needed = manifest.format === 1 ? [DATA] : [DATA, SNAPSHOT];
  const parts = listed.filter(({ name }) => needed.includes(name));
  const damaged = parts.find(({ unpackedBytes }) => unpackedBytes === 0);
  if (damaged) throw refuse(`${damaged.name} is damaged`);
  const list = found.get(manifest.format === 1 ? KEY_ARRAY : KEY_LINES) as StoredPart;
  return {
    manifest,
    parts,
    unpackedBytes: parts.reduce((sum, { unpackedBytes }) => sum + unpackedBytes, 0),
    keys: () => (manifest.format === 1 ? keysInArray : keysInLines)(list.read),
  };
}

/** Returns the variable FILES of restore.sh, and the input that goes with it. */
export function sending(
  parts: readonly StoredPart[],
  progress: Pick<Progress, "show">,
): { readonly FILES: string; readonly input: AsyncIterable<Buffer> } {
  async function* contents(): AsyncGenerator<Buffer> {
    for (const { name, bytes, read } of parts)
      yield* withShownBytes(read(), bytes, `sending ${name}`, progress);
  }
  return {
    FILES: parts.map(({ name, bytes }) => `${name} ${bytes}`).join("\n"),
    input: contents(),
  };
}

function sizeOf(file: string): number {
  try {
    const found = statSync(file);
    if (!found.isFile()) throw new Error("it is not a file");
    return found.size;
  } catch (error) {
    throw new LabError(`${file} could not be read: ${(error as Error).message}`);
  }
}

async function measureParts(
  file: string,
  size: number,
  progress: Pick<Progress, "show"> = { show() {} },
): Promise<Map<string, StoredPart>> {
  const archive = extract();
  const parts = new Map<string, StoredPart>();
  const measureAll = async (): Promise<void> => {
    for await (const entry of archive) {
      const { name, size: bytes } = entry.header;
      const start = entry.offset + BLOCK;
      const read = (): Readable =>
        bytes === 0
          ? Readable.from([])
          : createReadStream(file, { start, end: start + bytes - 1, highWaterMark: CHUNK_BYTES });
      parts.set(name, { name, bytes, read, ...(await measure(name, entry, read)) });
    }
  };
  const chunks = createReadStream(file, { highWaterMark: CHUNK_BYTES });
  const shown = withShownBytes(chunks, size, "checking the file", progress);
  await Promise.all([measureAll(), pipeline(shown, archive as unknown as NodeJS.WritableStream)]);
  return parts;
}

export async function measure(
  name: string,
  chunks: AsyncIterable<unknown>,
  read: () => Readable,
): Promise<Pick<StoredPart, "sha256" | "unpackedBytes">> {
  const hashed = async (): Promise<string> => {
    const hash = createHash("sha256");
    for await (const chunk of chunks) hash.update(chunk as Buffer);
    return hash.digest("hex");
  };
  const isCompressed = name === DATA || name === SNAPSHOT;
  const [sha256, unpackedBytes] = await Promise.all([
    hashed(),
    isCompressed ? unpackedLength(read()) : 0,
  ]);
  return { sha256, unpackedBytes };
}

/** Returns 0 unless the input is whole gzip data. */
function unpackedLength(compressed: Readable): Promise<number> {
  const count = async (chunks: AsyncIterable<Buffer>): Promise<number> => {
    let length = 0;
    for await (const chunk of chunks) length += chunk.length;
    return length;
  };
  return pipeline(compressed, createGunzip({ chunkSize: CHUNK_BYTES }), count).catch(() => 0);
}

async function manifestIn(part: StoredPart | undefined): Promise<Manifest | undefined> {
  if (!part || part.bytes > MAX_MANIFEST_BYTES) return undefined;
  return Manifest.safeParse(parseJsonOrUndefined(await text(part.read()))).data;
}

const damagedKeys = (): LabError =>
  new LabError("the backup's list of keys is damaged; use another file");

export async function* keysInLines(open: () => Readable): AsyncGenerator<EtcdKey> {
  const input = open();
  try {
    for await (const line of createInterface({ input })) {
      const key = EtcdKey.safeParse(parseJsonOrUndefined(line)).data;
      if (!key) throw damagedKeys();
      yield key;
    }
  } finally {
    input.destroy();
  }
}

async function* keysInArray(open: () => Readable): AsyncGenerator<EtcdKey> {
  const keys = z.array(EtcdKey).safeParse(parseJsonOrUndefined(await text(open()))).data;
  if (!keys) throw damagedKeys();
  yield* keys.sort(compareNames);
}

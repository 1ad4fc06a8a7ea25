import { createHash } from "node:crypto";
import { once } from "node:events";
import { createReadStream, createWriteStream, existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { pack } from "tar-stream";
import { privateFolder } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import type { SortedKeys } from "./keys.ts";
import { type About, KEY_LINES, MANIFEST, Manifest, type Sum } from "./manifest.ts";
import { keysInLines } from "./readBackup.ts";

/** A file that goes into a backup. */
export interface Part {
  readonly name: string;
  readonly bytes: number;
  readonly chunks: AsyncIterable<Buffer> | Iterable<Buffer>;
}

/** The keys of a backup, in a file of its draft. */
export interface KeptKeys {
  readonly digest: About["keys"];
  readonly bytes: number;
  read(): SortedKeys;
}

/** A backup that is being written, in a folder that is deleted however the command ends. */
export interface Draft {
  keepKeys(keys: SortedKeys): Promise<KeptKeys>;
  pack(about: Omit<About, "keys">, keys: KeptKeys, parts: readonly Part[]): Promise<Manifest>;
}

export function refuseExistingFile(file: string): void {
  if (existsSync(file)) throw new LabError(`${file} exists already; choose another file`);
}

/** Lets `write` pack a draft, which becomes `file` only if `write` succeeds. */
export async function writeBackup<T>(
  file: string,
  write: (draft: Draft) => Promise<T>,
): Promise<T> {
  refuseExistingFile(file);
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  // The folder for temporary files may be in memory, and a rename needs the same disk.
  const folder = await privateFolder(".etcd-draft-", dirname(file));
  const keysFile = join(folder.path, KEY_LINES);
  const archive = join(folder.path, "etcd.tar");
  try {
    const result = await write({
      keepKeys: (keys) => keepKeys(keysFile, keys),
      pack(about, { digest, bytes }, parts) {
        const list = { name: KEY_LINES, bytes, chunks: chunksOf(keysFile) };
        return packArchive(archive, { ...about, keys: digest }, [...parts, list]);
      },
    });
    refuseExistingFile(file);
    renameSync(archive, file);
    return result;
  } catch (error) {
    // The error of a write names no file.
    const failure = error as NodeJS.ErrnoException;
    if (failure.syscall) failure.path ??= file;
    throw error;
  } finally {
    folder.remove();
  }
}

/** Opens the file at the first read, because a stream without a reader throws its error uncaught. */
async function* chunksOf(file: string): AsyncGenerator<Buffer> {
  yield* createReadStream(file);
}

/** A write for each key would take ten times as long. */
const BATCH_LENGTH = 2 ** 16;

export async function keepKeys(file: string, keys: SortedKeys): Promise<KeptKeys> {
  const counts = { v2: 0, v3: 0 };
  async function* batches(): AsyncGenerator<Buffer> {
    let batch = "";
    for await (const key of keys) {
      counts[key.api] += 1;
      batch += `${JSON.stringify(key)}\n`;
      if (batch.length < BATCH_LENGTH) continue;
      yield Buffer.from(batch);
      batch = "";
    }
    yield Buffer.from(batch);
  }
  const { sha256, bytes } = await copyWithSum(batches(), createWriteStream(file));
  return {
    digest: { ...counts, sha256 },
    bytes,
    read: () => keysInLines(() => createReadStream(file)),
  };
}

async function copyWithSum(chunks: Part["chunks"], target: NodeJS.WritableStream): Promise<Sum> {
  const hash = createHash("sha256");
  let bytes = 0;
  async function* summed(): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }
  }
  await pipeline(summed(), target);
  return { bytes, sha256: hash.digest("hex") };
}

async function packArchive(file: string, about: About, parts: readonly Part[]): Promise<Manifest> {
  const archive = pack();
  const header = { mode: 0o600, mtime: new Date(about.time) };
  const addAll = async (): Promise<Manifest> => {
    const files: Record<string, Sum> = {};
    for (const { name, bytes, chunks } of parts) {
      const entry = archive.entry({ ...header, name, size: bytes });
      files[name] = await copyWithSum(chunks, entry as unknown as NodeJS.WritableStream);
    }
    const manifest = Manifest.parse({ format: 2, ...about, files });
    archive.entry({ ...header, name: MANIFEST }, `${JSON.stringify(manifest, undefined, 2)}\n`);
    archive.finalize();
    return manifest;
  };
  const written = createWriteStream(file, { mode: 0o600, flush: true });
  // After an early failure, a late `open` would create the file while its folder is being deleted.
  await once(written, "open");
  try {
    const [manifest] = await Promise.all([addAll(), pipeline(archive, written)]);
    return manifest;
  } finally {
    written.destroy();
  }
}

import { createReadStream, statSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { privateFolder } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { etcdStream, factsUntil } from "../hosts/etcd/script.ts";
import type { OperatedCluster, Progress } from "./cluster.ts";
import { RESTORE_SCRIPT } from "./inspect.ts";
import { listedKeys } from "./keys.ts";
import { KEY_LINES, SNAPSHOT } from "./manifest.ts";
import { type Backup, measure, sending } from "./readBackup.ts";
import { keepKeys } from "./writeBackup.ts";

// A file from `etcdctl snapshot save` has no manifest, so a scratch member tells what the file holds.

/** The first page of etcd's database has this number after its header (bbolt's `magic`). */
const DATABASE_MAGIC = 0xed0cdaed;
const MAGIC_OFFSET = 16;

async function beginsAsDatabase(chunks: AsyncIterable<Buffer>): Promise<boolean> {
  for await (const chunk of chunks)
    return chunk.length >= MAGIC_OFFSET + 4 && chunk.readUInt32LE(MAGIC_OFFSET) === DATABASE_MAGIC;
  return false;
}

/** Returns the name under which a member gets the file, or undefined if the file is no snapshot. */
export async function snapshotNameOf(file: string): Promise<string | undefined> {
  // readBackup says why a file cannot be read.
  if (await beginsAsDatabase(createReadStream(file)).catch(() => false)) return "snapshot.db";
  const unpacked = createGunzip();
  pipeline(createReadStream(file), unpacked).catch(() => undefined);
  return (await beginsAsDatabase(unpacked).catch(() => false)) ? SNAPSHOT : undefined;
}

/** Changes nothing in the cluster. Throws a LabError if etcd cannot use the snapshot. */
export async function readSnapshot(
  { members, origin }: OperatedCluster,
  file: string,
  name: string,
  progress: Progress,
): Promise<Backup> {
  const [host] = members;
  if (!host) throw new LabError("the cluster has no member");
  const { size: bytes, mtime } = statSync(file);
  const read = () => createReadStream(file);
  const measured = await measure(name, read(), read);
  const unpackedBytes = name === SNAPSHOT ? measured.unpackedBytes : bytes;
  const parts = [{ name, bytes, read, ...measured }];
  const folder = await privateFolder("etcd-keys-");
  folder.keepUntilExit();
  const keysFile = join(folder.path, KEY_LINES);

  const { FILES, input } = sending(parts, progress);
  const call = { script: RESTORE_SCRIPT, verb: "examine", variables: { FILES }, input };
  const { facts, keys } = await etcdStream(
    host,
    { ...call, bytes: unpackedBytes },
    async (output) => ({
      facts: await factsUntil(output, "keys", progress.show),
      keys: await keepKeys(keysFile, listedKeys(output, host.name)),
    }),
  ).catch(({ message }: Error) => {
    throw new LabError(`${file} cannot be restored: ${message}; nothing was changed`);
  });
  const manifest = {
    environment: origin,
    time: mtime.toISOString(),
    etcd: facts.get("version") ?? "",
    token: facts.get("token") ?? "",
    source: "etcdctl snapshot save",
    members: Object.fromEntries(members.map((member) => [member.name, member.peer])),
    keys: keys.digest,
  };
  return { manifest, parts, unpackedBytes, keys: keys.read, isSnapshot: true };
}

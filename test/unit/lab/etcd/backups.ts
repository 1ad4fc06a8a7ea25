import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { compareNames, type EtcdKey } from "../../../../lab/etcd/keys.ts";
import { readBackup } from "../../../../lab/etcd/readBackup.ts";
import { writeBackup } from "../../../../lab/etcd/writeBackup.ts";
import { scratchFolder } from "../../../support/workshop.ts";

export const v2 = (key: string, index = 4, value = "v"): EtcdKey => ({
  api: "v2",
  key,
  index,
  value,
});
export const v3 = (name: string | Buffer, index = 2, value = "v"): EtcdKey => ({
  api: "v3",
  key: Buffer.from(name).toString("base64"),
  index,
  value,
});

export async function* sorted(keys: readonly EtcdKey[]) {
  yield* keys.toSorted(compareNames);
}

export const KEYS = [v2("/docker/network/v1.0/network/a"), v3("a")];
export const MEMBERS = { node1: "http://10.0.0.1:2380", node2: "http://10.0.0.2:2380" };
export const ABOUT = {
  environment: "practice",
  time: "2026-11-24T16:21:27.123Z",
  etcd: "3.4.23",
  token: "etcd-cluster-0123456789ab",
  source: "node1",
  members: MEMBERS,
};
export const FILES = { "data.tgz": gzipSync("the log"), "snapshot.db.gz": gzipSync("a snapshot") };

/** Writes a backup, and returns its path. */
export async function backupFile(
  files: Record<string, Buffer> = FILES,
  keys = KEYS,
  file = join(scratchFolder(), "etcd.tar"),
) {
  const parts = Object.entries(files).map(([name, content]) => ({
    name,
    bytes: content.length,
    chunks: [content],
  }));
  await writeBackup(file, async (draft) =>
    draft.pack(ABOUT, await draft.keepKeys(sorted(keys)), parts),
  );
  return file;
}

export const backupOf = async (keys = KEYS) => readBackup(await backupFile(FILES, keys));

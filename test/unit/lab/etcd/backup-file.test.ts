import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { run } from "../../../../components/internal/util/run.ts";
import { backupName, pruneBackups } from "../../../../lab/etcd/backupFolder.ts";
import { type Backup, readBackup } from "../../../../lab/etcd/readBackup.ts";
import { writeBackup } from "../../../../lab/etcd/writeBackup.ts";
import { LabError } from "../../../../lab/hosts/errors.ts";
import { listOf } from "../../../support/assertions.ts";
import { scratchFolder } from "../../../support/workshop.ts";
import { ABOUT, backupFile, FILES, KEYS, sorted, v2 } from "./backups.ts";

async function contentsOf({ parts, keys }: Backup) {
  const files = await Promise.all(
    parts.map(async ({ name, read }) => [name, await buffer(read())]),
  );
  return { files: Object.fromEntries(files), keys: await listOf(keys()) };
}

function readBytes(content: Buffer): Promise<Backup> {
  const file = join(scratchFolder(), "the.tar");
  writeFileSync(file, content);
  return readBackup(file);
}

describe("an etcd backup file", () => {
  it("has the keys and the files that were written, for dockernet and for tar", async () => {
    const file = await backupFile();
    const backup = await readBackup(file);
    assert.deepEqual(await contentsOf(backup), { files: FILES, keys: KEYS });
    assert.deepEqual(
      [backup.manifest.keys.v2, backup.manifest.keys.v3, backup.unpackedBytes],
      [1, 1, 17],
    );
    assert.equal(
      await run("sh", ["-c", 'tar -xOf "$0" snapshot.db.gz | gunzip', file]),
      "a snapshot",
    );
  });

  it("needs neither a log nor a key", async () => {
    const files = { "snapshot.db.gz": FILES["snapshot.db.gz"] };
    assert.deepEqual(await contentsOf(await readBackup(await backupFile(files, []))), {
      files,
      keys: [],
    });
  });

  it("is read in format 1, whose data.tgz has the database, and whose v2 keys have no order", async () => {
    const folder = scratchFolder();
    const keys = [v2("/z"), ...KEYS];
    const contents = { ...FILES, "keys.json": Buffer.from(JSON.stringify(keys)) };
    const sums = Object.entries(contents).map(([name, content]) => {
      writeFileSync(join(folder, name), content);
      return [
        name,
        { bytes: content.length, sha256: createHash("sha256").update(content).digest("hex") },
      ];
    });
    const manifest = {
      format: 1,
      ...ABOUT,
      keys: { v2: 2, v3: 1, sha256: "" },
      files: Object.fromEntries(sums),
    };
    writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest));
    await run(
      "tar",
      ["--format=ustar", "-cf", "old.tar", "manifest.json", ...Object.keys(contents)],
      { cwd: folder },
    );
    assert.deepEqual(await contentsOf(await readBackup(join(folder, "old.tar"))), {
      files: { "data.tgz": FILES["data.tgz"] },
      keys: await listOf(sorted(keys)),
    });
  });

  it("is refused if it is missing, a folder, empty, no tar archive, truncated, or not gzip inside", async () => {
    const good = readFileSync(await backupFile());
    const cuts = [0, 1, 511, 512, 1000, good.length - 1600].map((length) =>
      good.subarray(0, length),
    );
    for (const content of [Buffer.from("x".repeat(2000)), ...cuts])
      await assert.rejects(readBytes(content), LabError, String(content.length));
    for (const path of [scratchFolder(), join(scratchFolder(), "none")])
      await assert.rejects(readBackup(path), LabError);
    for (const snapshot of [Buffer.from("x"), FILES["snapshot.db.gz"].subarray(0, -9)])
      await assert.rejects(readBackup(await backupFile({ "snapshot.db.gz": snapshot })), LabError);
  });

  it("is either refused or still yields the same data after one bit is flipped", async () => {
    const good = readFileSync(await backupFile());
    for (let at = 0; at < good.length - 1024; at += 37) {
      const changed = Buffer.from(good);
      changed[at] = (changed[at] ?? 0) ^ 1;
      const backup = await readBytes(changed).catch((error) =>
        assert.ok(error instanceof LabError, error),
      );
      if (backup)
        assert.deepEqual(await contentsOf(backup), { files: FILES, keys: KEYS }, `byte ${at}`);
    }
  }).timeout(20_000);

  it("is written with mode 600, and never over another file", async () => {
    const file = await backupFile(FILES, KEYS, join(scratchFolder(), "deep", "etcd.tar"));
    const content = readFileSync(file);
    await assert.rejects(backupFile(FILES, [], file), LabError);
    assert.deepEqual(
      [statSync(file).mode & 0o777, readdirSync(dirname(file)), readFileSync(file)],
      [0o600, ["etcd.tar"], content],
    );
  });

  it("leaves no file if its data ends early, or if the host fails afterwards", async () => {
    const failure = new Error("the connection is lost");
    async function* broken() {
      yield Buffer.from("x");
      throw failure;
    }
    for (const chunks of [broken(), [Buffer.from("xy")]]) {
      const folder = scratchFolder();
      const written = writeBackup(join(folder, "etcd.tar"), async (draft) => {
        await draft.pack(ABOUT, await draft.keepKeys(sorted(KEYS)), [
          { name: "snapshot.db.gz", bytes: 2, chunks },
        ]);
        throw failure;
      });
      await assert.rejects(written, failure);
      assert.deepEqual(readdirSync(folder), []);
    }
  });

  for (const [latest, kept] of [
    [2, [1, 2]],
    [0, [0, 2]],
  ] as const)
    it(`is pruned to the backups ${kept} after the backup ${latest} was written, and other files stay`, () => {
      const folder = scratchFolder();
      const names = [1, 2, 3].map((day) => backupName(new Date(`2026-11-0${day}T01:02:03.456Z`)));
      for (const name of [...names, "mine.tar"]) writeFileSync(join(folder, name), "");
      assert.equal(names[0], "etcd-2026-11-01T01-02-03Z.tar");
      assert.equal(pruneBackups(folder, 2, join(folder, names[latest] ?? "")).length, 1);
      assert.deepEqual(readdirSync(folder).sort(), [
        ...kept.map((index) => names[index]),
        "mine.tar",
      ]);
    });
});

import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { backupName, pruneBackups } from "../../../../lab/etcd/backupFolder.ts";
import { doubtOf } from "../../../../lab/etcd/doubt.ts";
import { snapshotNameOf } from "../../../../lab/etcd/snapshotFile.ts";
import { parseEtcdStorage } from "../../../../lab/hosts/etcd/room.ts";
import { scratchFolder } from "../../../support/workshop.ts";
import { type FakeMember, inFakeCluster } from "../../components/etcd/fakeCluster.ts";
import { backupFile } from "./backups.ts";

describe("a backup of the etcd member a", () => {
  const ALONE = { cluster: "1", members: "a" };
  const CASES: [what: string, members: Record<string, FakeMember>, isDoubtful: boolean][] = [
    ["a healthy pair", { a: {}, b: {} }, false],
    ["a full database", { a: { alarms: "NOSPACE" } }, false],
    ["one silent member of three", { a: {}, b: {}, c: "off" }, false],
    ["a member that has left its pair", { a: ALONE, b: { noQuorum: "" } }, true],
    ["a member that has left two others", { a: ALONE, b: {}, c: {} }, true],
    ["a member without a quorum", { a: { noQuorum: "" }, b: {}, c: {} }, true],
    ["different data", { a: {}, b: { hash: "101" } }, true],
    ["the alarm CORRUPT", { a: { alarms: "CORRUPT" } }, true],
    ["data that cannot be compared", { a: {}, b: { fails: "hashkv", error: "busy" } }, true],
  ];
  for (const [what, members, isDoubtful] of CASES)
    it(`is ${isDoubtful ? "doubtful" : "good"} with ${what}`, () => {
      const { stdout } = inFakeCluster("quorum.sh", members, "print_verdict");
      const doubt = doubtOf(parseEtcdStorage(readFacts(stdout)), Object.keys(members).length, "a");
      assert.equal(Boolean(doubt), isDoubtful, stdout);
    });

  it("is doubtful without a verdict", () => assert.ok(doubtOf(new Error("timed out"), 1, "a")));

  it("takes no good backup's place if it is doubtful, and goes with the older backups", () => {
    const folder = scratchFolder();
    const names = [1, 2, 3, 4, 5].map((day) =>
      backupName(new Date(`2026-11-0${day}`), day % 2 === 0),
    );
    for (const name of names) writeFileSync(join(folder, name), "");
    pruneBackups(folder, 2, join(folder, names[4] ?? ""));
    assert.deepEqual(readdirSync(folder).sort(), names.slice(2));
  });
});

describe("a file to restore", () => {
  it("is a snapshot if it begins as etcd's database, gzipped or not", async () => {
    const database = Buffer.concat([Buffer.alloc(16), Buffer.from("edda0ced", "hex")]);
    const files = [database, gzipSync(database), gzipSync("text"), Buffer.alloc(0)].map(
      (content) => {
        const file = join(scratchFolder(), "file");
        writeFileSync(file, content);
        return file;
      },
    );
    const names = await Promise.all([...files, await backupFile(), "/missing"].map(snapshotNameOf));
    assert.deepEqual(names, ["snapshot.db", "snapshot.db.gz", ...Array(4).fill(undefined)]);
  });
});

import assert from "node:assert/strict";
import { inPlain } from "../../../../components/internal/index.ts";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { parseEtcdStorage } from "../../../../lab/hosts/etcd/room.ts";
import { repairsOf } from "../../../../lab/recovery/etcdRepairs.ts";
import {
  chosenCluster,
  type RecordedCluster,
  recordedClusters,
} from "../../../../lab/recovery/recordedEtcd.ts";
import { naming } from "../../../support/assertions.ts";
import { decryptedResources } from "../../../support/released/decrypted.ts";
import { RELEASES } from "../../../support/released/releases.ts";

const STACK = "acme/shop/production";
const ADDRESS = { stack: STACK, backend: "file://~", folder: "/home/ops/shop" };

describe("the etcd cluster in a stored state", () => {
  for (const { commit } of RELEASES)
    it(`has its name, token and members in a state of ${commit}`, () => {
      const state = decryptedResources(commit).map(inPlain);
      const { origin, token, members } = chosenCluster(
        STACK,
        recordedClusters(ADDRESS, state),
        undefined,
      );
      const urls = members.map(({ name, client, peer }) => `${name} ${client} ${peer}`);
      assert.deepEqual([origin, urls.length], ["shop/production/etcd", 2]);
      assert.match(token, /^etcd-cluster/);
      for (const line of urls) assert.match(line, /^\S*node\d (https?:..[\d.]+):2379 \1:2380$/);
    });

  it("has a folder of backups for each backend, and a relative backend belongs to its project", () => {
    const state = decryptedResources("883979ca").map(inPlain);
    const folderFor = (backend: string, folder = ADDRESS.folder) =>
      recordedClusters({ stack: STACK, backend, folder }, state)[0]?.backupsFolder;
    assert.match(folderFor("s3://one") ?? "", /\/backups\/acme-\w+\/shop\/production\/etcd$/);
    assert.notEqual(folderFor("s3://one"), folderFor("s3://two"));
    assert.notEqual(folderFor("file://."), folderFor("file://.", "/srv/shop"));
    for (const backend of ["s3://one", "file://~", "file:///srv/state"])
      assert.equal(folderFor(backend), folderFor(backend, "/srv/shop"));
  });

  it("must be named if the stack has several", () => {
    const clusters = ["one", "two"].map((name) => ({ name }) as RecordedCluster);
    assert.equal(chosenCluster(STACK, clusters, "two").name, "two");
    for (const wanted of [undefined, "three"])
      assert.throws(() => chosenCluster(STACK, clusters, wanted), naming("--cluster", "one, two"));
    assert.throws(() => chosenCluster(STACK, [], undefined), naming(STACK));
  });
});

describe("the repairs of an etcd cluster", () => {
  const DIFFER = "problem etcd-restore they differ";
  const CORRUPT = ["alarm CORRUPT", "problem etcd-restore alarm"];
  const FULL = ["alarm NOSPACE", "problem etcd-compact alarm"];
  const SILENT = "unknown c does not answer";
  const CASES: [
    what: string,
    size: number,
    verdict: string[],
    steps: string,
    rest?: "advice" | "person",
  ][] = [
    ["a healthy cluster", 3, [], ""],
    ["a full database", 3, FULL, "etcd-compact"],
    ["a database near its quota", 3, ["warning etcd-compact 2000 MB"], "etcd-compact"],
    ["one of three members that differs", 3, [DIFFER, "group a, b", "group c"], "etcd-restore"],
    [
      "one of three members that has split off",
      3,
      ["problem etcd-split sides", "group a, b", "group c"],
      "etcd-split",
    ],
    [
      "all faults at once",
      3,
      [DIFFER, "group a, b", "group c", ...CORRUPT, ...FULL],
      "etcd-restore etcd-corrupt etcd-compact",
    ],
    ["the alarm CORRUPT on equal members", 3, CORRUPT, "etcd-corrupt"],
    ["the alarm CORRUPT while a member is silent", 3, [...CORRUPT, SILENT], "", "person"],
    ["a full pair that differs", 2, [DIFFER, "group a", "group b", ...FULL], "", "person"],
    ["two against two", 4, [DIFFER, "group a, b", "group c, d"], "", "person"],
    [
      "a majority while a member is silent",
      5,
      [DIFFER, "group a, b, d", "group e", SILENT],
      "",
      "person",
    ],
    ["a silent member", 3, [SILENT], "", "advice"],
    [
      "an unfinished restore",
      2,
      ["problem etcd-restoring a", "problem etcd-compact full"],
      "",
      "person",
    ],
  ];
  const clusterOf = (size: number) =>
    ({ name: "etcd", members: Array(size).fill({}), commands: {} }) as unknown as RecordedCluster;

  for (const [what, size, verdict, steps, rest] of CASES)
    it(`are [${steps}] for ${what}`, () => {
      const found = repairsOf(clusterOf(size), parseEtcdStorage(readFacts(verdict.join("\n"))));
      assert.deepEqual(
        [found.steps.map(({ id }) => id).join(" "), found.advice.length > 0, found.needsPerson],
        [steps, rest !== undefined, rest === "person"],
      );
    });

  it("tell why no host has given a verdict, which is no success", () => {
    const { advice, needsPerson } = repairsOf(clusterOf(3), new Error("a: timed out"));
    assert.deepEqual([/a: timed out/.test(advice.join()), needsPerson], [true, true]);
  });
});

import assert from "node:assert/strict";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { etcdStorageProblems, parseEtcdStorage } from "../../../../lab/hosts/etcd/room.ts";

describe("the disk space, quota and integrity checks of an etcd member", () => {
  const room = (...lines: string[]) =>
    etcdStorageProblems(parseEtcdStorage(readFacts(["folder /data", ...lines].join("\n"))));

  for (const [facts, id, value = ""] of [
    [["data whole"]],
    [["unknown node2 does not answer"]],
    [["problem etcd-free 1 MB free", "fix free disk space"], "etcd-free", "1 MB"],
    [["warning etcd-compact 16 MB"], "etcd-compact", "16 MB"],
    [["data gone"], "etcd-replace", "mounted"],
    [["data foreign 0 /data/data/member/wal"], "etcd-data", "root"],
    [["data unmounted /var/lib"], "etcd-data", "/var/lib"],
    [["data unreadable"], "etcd-data"],
    [["data read-only"], "etcd-data"],
    [["data incomplete"], "etcd-data"],
  ] as const) {
    it(`report ${id ?? "no problem"} for the facts [${facts.join(", ")}]`, () =>
      assert.deepEqual(
        room(...facts).map((each) => [each.id, each.what.includes(value)]),
        id ? [[id, true]] : [],
      ));
  }
});

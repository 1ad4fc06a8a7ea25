import assert from "node:assert/strict";
import { DENIED, type FakeMember, inFakeCluster } from "./fakeCluster.ts";

const FOREIGN = "etcd-cluster-0123456789ab";

describe("the key with an etcd cluster's token", () => {
  for (const [token, tlsFolder, isFound] of [
    ["", "", true],
    ["a client's value", "", true],
    [FOREIGN, "", false],
    [FOREIGN, "tls", true],
  ] as const) {
    const security = tlsFolder ? "with TLS" : "without TLS";
    it(`${isFound ? "lets" : "does not let"} a member join if it is "${token}" ${security}`, () => {
      const code = `tls_folder=${tlsFolder}; find_cluster 1`;
      const { status } = inFakeCluster("member.sh", { a: "off", b: { token } }, code);
      assert.equal(status, isFound ? 0 : 1);
    });
  }

  it("lets no member join a cluster of other members, whatever the value", () => {
    for (const token of ["", "a client's value"]) {
      const members = { a: "off", b: { token, members: "x" } } as const;
      assert.equal(inFakeCluster("member.sh", members, "find_cluster 1").status, 1);
    }
  });

  const CASES: [what: string, member: FakeMember, isWrong: boolean][] = [
    ["right", {}, false],
    ["deleted", { token: "" }, true],
    ["another cluster's", { token: FOREIGN }, true],
    ["unreadable", DENIED, false],
    ["on a stopped member", "off", false],
  ];
  for (const [what, a, isWrong] of CASES) {
    it(`is ${isWrong ? "drift, and is put back" : "left alone"} if it is ${what}`, () => {
      const code = `read_own_urls; drifted() { echo drift; }
        holds_token_key; restore_token_key; holds_token_key`;
      const { status, stdout } = inFakeCluster("member.sh", { a }, code);
      assert.deepEqual([status, stdout], [0, isWrong ? "drift\n" : ""]);
    });
  }
});

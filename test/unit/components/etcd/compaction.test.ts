import assert from "node:assert/strict";
import { nextHistory, recordedDefault } from "../../../../components/etcd/members/history.ts";
import { inPlain } from "../../../../components/internal/state/fromExport.ts";
import {
  EtcdMemberRecord,
  EtcdRosterRecord,
} from "../../../../components/internal/state/records/etcd.ts";
import { decryptedResources } from "../../../support/released/decrypted.ts";

describe("the compaction of an etcd cluster over several updates", () => {
  const FLAG = { "auto-compaction-retention": "72h" };
  type Given = string | undefined | Record<string, string>;
  const CASES: [what: string, first: string, updates: Given[], compactions: string[]][] = [
    ["a new cluster", "1h", [undefined, undefined], ["1h", "1h"]],
    ["an old cluster", "off", [undefined, "5m", undefined], ["off", "5m", "off"]],
    ["a removed shorter time", "1h", ["90s", undefined], ["90s", "1h"]],
    ["a removed longer time", "1h", ["61m", "5m", undefined], ["61m", "5m", "61m"]],
    ["a removed off", "1h", ["off", undefined, "2h"], ["off", "off", "2h"]],
    ["a removed flag", "1h", [FLAG, undefined], ["off", "off"]],
    ["only the flag for the mode", "1h", [{ "auto-compaction-mode": "revision" }], ["off"]],
    ["another flag", "1h", [{ "snapshot-count": "5" }], ["1h"]],
  ];
  for (const [what, first, updates, compactions] of CASES) {
    it(`is ${compactions.join(", ")} for ${what}`, () => {
      let lastDefault = first;
      const results = updates.map((given) => {
        const history =
          typeof given === "object"
            ? nextHistory(lastDefault, undefined, given)
            : nextHistory(lastDefault, given, {});
        lastDefault = history.byDefault;
        return history.compaction;
      });
      assert.deepEqual(results, compactions);
    });
  }

  for (const [commit, stored] of [
    ["81c5658", "off"],
    ["883979ca", "off"],
    ["cbf80df7", "1h"],
  ] as const) {
    it(`is ${stored} by default for the stored cluster of ${commit}, and an hour for another token`, () => {
      const state = decryptedResources(commit).map(inPlain);
      const { token } = EtcdMemberRecord.readAll(state)[0] ?? assert.fail("no member");
      assert.equal(recordedDefault(state, token), stored);
      assert.equal(recordedDefault(state, "etcd-cluster-0123456789ab"), "1h");
      if (EtcdRosterRecord.readAll(state).length === 0) return;
      const withoutMembers = state.filter((step) => !EtcdMemberRecord.read(step));
      assert.equal(recordedDefault(withoutMembers, token), stored);
    });
  }
});

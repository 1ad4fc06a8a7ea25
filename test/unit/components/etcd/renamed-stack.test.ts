import assert from "node:assert/strict";
import { renamedPrefixProblem } from "../../../../components/etcd/members/renamedStack.ts";
import { inPlain } from "../../../../components/internal/state/fromExport.ts";
import { EtcdRosterRecord } from "../../../../components/internal/state/records/etcd.ts";
import { nameIn } from "../../../../components/internal/util/urn.ts";
import { naming } from "../../../support/assertions.ts";
import { decryptedResources } from "../../../support/released/decrypted.ts";
import { vmsRecording } from "../../../support/released/stored.ts";
import { recordResources } from "../../../support/stacks/registered.ts";

describe("the tokenPrefix of an etcd cluster that 1.4.0 has made in the stack vms", () => {
  let roster: EtcdRosterRecord;
  before(() => {
    const state = decryptedResources(vmsRecording("460204e7"));
    const step = state.find(({ urn }) => nameIn(urn) === "etcd-roster") ?? assert.fail("no roster");
    roster = EtcdRosterRecord.read(inPlain(step)) ?? assert.fail("no record");
  });

  async function problemIn(stack: string, prefix: string) {
    await recordResources({ project: "package", stack });
    return renamedPrefixProblem("etcd", roster, prefix);
  }

  it("is refused with the former prefix if it follows a renamed stack", async () => {
    const message = (await problemIn("live", "etcd-live")) ?? "";
    naming("etcdTokenPrefix etcd-cluster")({ message });
  });

  it("may stay in a renamed stack, and may change in a stack that keeps its name", async () => {
    assert.equal(await problemIn("live", "etcd-cluster"), undefined);
    assert.equal(await problemIn("vms", "etcd-vms"), undefined);
  });
});

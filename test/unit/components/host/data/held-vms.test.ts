import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { DISCARD_SETTING } from "../../../../../components/host/data/acceptedLosses.ts";
import { holdersIn, replacementProblem } from "../../../../../components/host/data/heldVms.ts";
import type { KeptData } from "../../../../../components/internal/state/records/data.ts";
import { SerialRecord } from "../../../../../components/internal/state/records/vm.ts";
import { recordResources } from "../../../mocks.ts";

const dataOf = (component: string, serial: string, more: Partial<KeptData> = {}): KeptData => ({
  component,
  kind: "volume",
  what: `the data of ${component}`,
  host: serial,
  serial,
  ...more,
});

describe("the replacement of a VM in an update without a preview", () => {
  const volumes = [dataOf("db", "a"), dataOf("queue", "a"), dataOf("cache", "b")];
  const copies = ["a", "b", "c"].map((serial) => dataOf("etcd", serial, { isCopy: true }));
  before(() => recordResources());
  afterEach(() => pulumi.runtime.setAllConfig({}));

  for (const [what, data, existing, accepted, toAccept] of [
    ["no data", volumes.slice(2), [], "", undefined],
    ["the volumes of two components", volumes, ["b"], "", "db@a,queue@a"],
    ["one accepted loss of two", volumes, ["b"], "db@a", "db@a,queue@a"],
    ["the accepted losses of another VM", volumes, ["b"], "db@z,queue@z", "db@a,queue@a"],
    ["accepted losses", volumes, ["b"], "db@a,queue@a", undefined],
    ["a copy, and another VM has a copy too", copies, ["c"], "", undefined],
    ["the last copy", copies, [], "", "etcd@a,etcd@b,etcd@c"],
    ["the only copy", copies.slice(0, 1), ["b"], "", "etcd@a"],
    ["the last copy, whose loss is accepted", copies, [], "etcd@a", undefined],
    ["a spare copy and a volume", [...copies, dataOf("db", "a")], ["b"], "", "db@a"],
  ] as const) {
    it(`${toAccept ? "is refused" : "passes"} if the VM has ${what}`, async () => {
      pulumi.runtime.setAllConfig(accepted ? { [DISCARD_SETTING]: accepted } : {});
      const exists = async (serial: string) => existing.some((each) => each === serial);
      const problem = await replacementProblem("a", data, exists);
      assert.equal(problem?.split(" ").at(-1), toAccept);
    });
  }

  it("is known by the type and the name of the parent of a serial's step", () => {
    const type = "hcloud:index/server:Server";
    const step = {
      urn: `urn:pulumi:dev::shop::my:index:Site$${type}$command:local:Command::db-serial-serial`,
      type: "command:local:Command",
      outputs: { environment: SerialRecord.format({ id: "7", serial: "a", token: "t" }) },
    };
    assert.deepEqual(holdersIn([step]), [{ type, name: "db-serial", serial: "a" }]);
  });
});

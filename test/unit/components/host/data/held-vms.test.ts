import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { DISCARD_SETTING } from "../../../../../components/host/data/acceptedLosses.ts";
import { heldResourcesIn } from "../../../../../components/host/data/heldVms.ts";
import { DataRecord } from "../../../../../components/internal/state/records/data.ts";
import { SerialRecord } from "../../../../../components/internal/state/records/vm.ts";
import { naming } from "../../../../support/assertions.ts";
import { recordResources } from "../../../mocks.ts";

const COMMAND = "command:local:Command";
const SERVER = "hcloud:index/server:Server";

const step = (parentType: string, name: string, environment: object) => ({
  urn: `urn:pulumi:dev::shop::${parentType}$${COMMAND}::${name}`,
  type: COMMAND,
  outputs: { environment },
});
const vm = (name: string) =>
  step(
    SERVER,
    `${name}-serial`,
    SerialRecord.format({ id: name, serial: `of-${name}`, token: name }),
  );
const volumeOf = (component: string, vmName: string) => {
  const what = `the volume ${component}-rows`;
  const data = [{ component, kind: "volume", what, host: vmName, serial: `of-${vmName}` }] as const;
  return step("dockernet:index:Container", `${component}-volumes`, DataRecord.format({ data }));
};

describe("the VMs that an update without a preview may not replace", () => {
  const state = [
    vm("one"),
    vm("two"),
    volumeOf("db", "one"),
    volumeOf("queue", "one"),
    volumeOf("old", "gone"),
  ];
  const heldAfter = (accepted: string) => {
    pulumi.runtime.setAllConfig({ [DISCARD_SETTING]: accepted });
    return heldResourcesIn(state);
  };
  before(() => recordResources());
  afterEach(() => pulumi.runtime.setAllConfig({}));

  it("are the VMs with data, and one command accepts the loss for all components of a VM", () => {
    const held = heldAfter("");
    assert.deepEqual(
      held.map(({ type, name }) => [type, name]),
      [[SERVER, "one"]],
    );
    naming("db-rows", "queue-rows", "db@of-one,queue@of-one")({ message: `${held[0]?.problem}` });
  });

  for (const [accepted, count] of [
    ["db@of-one", 1],
    ["db@of-two,queue@of-two", 1],
    ["db@of-one,queue@of-one", 0],
  ] as const) {
    it(`are ${count} after the loss ${accepted} is accepted`, () =>
      assert.equal(heldAfter(accepted).length, count));
  }
});

import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { engineRecordOf } from "../../../../../components/host/engine/engineRecord.ts";
import { recordResources, resolved } from "../../../../support/stacks/registered.ts";

describe("the record of an engine on a new VM", () => {
  async function recordedSerialAfterBoot(hasAnswered: boolean) {
    await recordResources();
    const host = { kind: "ssh", connection: { host: "10.0.0.1", hostKey: "" } } as const;
    const engine = new pulumi.ComponentResource("test:index:Engine", "node1");
    const onVm = { name: "node1", engine, parent: undefined, host, plainTrigger: "10.0.0.1" };
    const boot = { hasAnswered, limitSec: 1, end: 0 };
    const vm = { serial: "first", isSkipped: false, isNew: true, token: "", boot };
    const { outputs } = await engineRecordOf(onVm, vm);
    return resolved(pulumi.output(outputs.vmSerial));
  }

  it("has the VM's serial only once the VM has answered, so the next update waits again", async () => {
    assert.equal(await recordedSerialAfterBoot(false), undefined);
    assert.equal(await recordedSerialAfterBoot(true), "first");
  });
});

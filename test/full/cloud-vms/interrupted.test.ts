import assert from "node:assert/strict";
import { eventually, naming } from "../../support/assertions.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { interruptAt, scriptsEnded } from "../../support/interruptions/interrupt.ts";
import { ETCD_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import { targetsOf } from "../../support/vms/stories.ts";

const RECOVER = "npx dockernet recover --yes";

describe("an etcd pair whose update does not run to its end", function () {
  this.timeout(600_000);
  this.bail(true);
  const project = vmProjectOfSuite([...ETCD_VMS, "e3"], { isPrepared: true });
  const ask = (vm: string, words: string) => project().on(vm, etcdctl(vm, words));
  const valuesOf = (key: string) =>
    Promise.all(ETCD_VMS.map((vm) => ask(vm, `get --print-value-only ${key}`)));
  const membersOn = (vm: string) => project().on(vm, "ls /var/lib /etc | grep dockernet-etcd || :");
  before(async () => {
    project().edit({ members: ETCD_VMS });
    await project().runs(QUICK_UP);
    await ask("e1", "put kept yes");
  });

  it("keeps serving after Ctrl-C twice while a new VM joins, and one up finishes", async () => {
    project().replace("e2", true);
    await interruptAt(project(), "create etcd-e2@e2", "Ctrl-C twice");
    await scriptsEnded(project());
    await eventually(() => ask("e1", "put meanwhile yes"), 30_000);
    assert.deepEqual(await valuesOf("meanwhile"), ["yes", "yes"]);
    await project().runs(QUICK_UP);
    assert.deepEqual(await valuesOf("kept"), ["yes", "yes"]);
    await assertSameData(ETCD_VMS, project().on);
    await project().isUnchanged();
  });

  for (const flags of ["", "--target '**::etcd-e2*'"]) {
    it(`advises a plain up after --target of a replaced VM ${flags}`, async () => {
      project().replace("e2", true);
      const printed = await project().refusal(`${QUICK_UP} ${targetsOf("e2")} ${flags}`);
      assert.doesNotMatch(printed, /continueFrom|is recovered from/);
      const [advice] = /pulumi up --stack \S+$/m.exec(printed) ?? assert.fail(printed);
      await project().runs(`${advice} --yes`);
      assert.deepEqual(await valuesOf("kept"), ["yes", "yes"]);
      await assertSameData(ETCD_VMS, project().on);
    });
  }

  it("refuses to forget a third member that has joined unrecorded, until recover has run", async () => {
    project().edit({ members: [...ETCD_VMS, "e3"] });
    await interruptAt(project(), "create etcd-e3@e3", "Ctrl-C twice");
    project().edit({ members: ETCD_VMS });
    const message = await project().refusal("pulumi up --yes");
    naming("etcd-e3@e3", "npx dockernet recover")({ message });
    await project().runs(`${RECOVER}; pulumi up --yes`);
    assert.equal(await membersOn("e3"), "");
    assert.equal((await ask("e1", "member list")).split("\n").length, 2);
    await assertSameData(ETCD_VMS, project().on);
  });

  const DESTROY =
    "pulumi destroy --yes --skip-preview --target '**:EtcdCluster::etcd' --target-dependents";
  for (const commands of [`${RECOVER}; ${DESTROY}`, `${DESTROY}; ${RECOVER}`]) {
    const order = commands.startsWith(RECOVER) ? "before" : "after";
    it(`leaves no member if recover runs ${order} a destroy`, async () => {
      project().edit({ members: [...ETCD_VMS, "e3"] });
      await interruptAt(project(), "create etcd-e3@e3", "Ctrl-C twice");
      await scriptsEnded(project());
      assert.notEqual(await membersOn("e3"), "");
      await project().runs(commands);
      assert.deepEqual(await Promise.all([...ETCD_VMS, "e3"].map(membersOn)), ["", "", ""]);
    });
  }
});

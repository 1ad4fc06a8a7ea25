import assert from "node:assert/strict";
import { naming } from "../../support/assertions.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { ETCD_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import { replaceEtcdVm } from "../../support/vms/stories.ts";

describe("an etcd pair whose hosts lack `resource`", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(ETCD_VMS, { lacksResource: true, bootSec: 120 });
  const valueOn = (vm: string) => project().on(vm, etcdctl(vm, "get --print-value-only kept"));
  before(async () => {
    await project().runs(QUICK_UP);
    await project().on("e1", etcdctl("e1", "put kept yes"));
  });

  it("refuses a replaced VM with the advice `resource`, and keeps the other member", async () => {
    project().replace("e2", true);
    naming("resource:")({ message: await project().runs("pulumi preview") });
    naming("resource:")({ message: await project().refusal(QUICK_UP) });
    assert.equal(await project().on("e1", "systemctl is-active dockernet-etcd-e1"), "active");
  });

  it("has its keys on both members once the advice is followed", async () => {
    project().edit({ lacksResource: false, bootSec: undefined });
    // Nothing has recorded whether the former address had this VM, so a person names the survivor.
    const [, continueFrom] = /continueFrom: "(\w+)"/.exec(await project().refusal(QUICK_UP)) ?? [];
    assert.equal(continueFrom, "e1");
    project().edit({ continueFrom });
    await project().runs(QUICK_UP);
    project().edit({ continueFrom: undefined });
    await project().runs(QUICK_UP);
    assert.deepEqual(await Promise.all(ETCD_VMS.map(valueOn)), ["yes", "yes"]);
    await assertSameData(ETCD_VMS, project().on);
    await project().isUnchanged();
  });

  it("keeps the overlay's container on the second VM when the first VM is replaced", async () => {
    project().edit({ parts: ["overlay"] });
    await project().runs(QUICK_UP);
    await replaceEtcdVm(project(), { vm: "e1", order: "new first", former: "dead" });
    await project().on("e2", "docker exec on-e2 ping -c 1 -w 30 on-e1");
  });

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});

import assert from "node:assert/strict";
import { ALL_PARTS, ETCD_VMS, SWARM_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import { removedByUpgrade, replaceEtcdVm, STARTS } from "../../support/vms/stories.ts";
import { harmOfUnrelated, harmToOtherVms } from "../../support/vms/takenAlong.ts";

const VMS = [...ETCD_VMS, ...SWARM_VMS];

describe("every component on VMs of the same program, deployed with 1.3.0", function () {
  this.timeout(1_200_000);
  this.bail(true);
  const project = vmProjectOfSuite(VMS, { release: "e13297f7", parts: ALL_PARTS, bootSec: 120 });
  const starts = () => Promise.all(VMS.map((vm) => project().on(vm, STARTS)));
  before(async () => {
    // 1.3.0 can fail in apt if it installs etcd and Docker on a host at the same time.
    project().edit({ parts: ALL_PARTS.filter((part) => part !== "overlay") });
    await project().runs("pulumi up --yes --skip-preview");
    project().edit({ parts: ALL_PARTS });
    await project().runs("pulumi up --yes --skip-preview");
  });

  it("restarts nothing, and replaces only the guards, in the first up after the upgrade", async () => {
    const before = await starts();
    await project().install();
    project().edit({ bootSec: undefined });
    assert.deepEqual(removedByUpgrade(await project().runs("pulumi up --yes")), []);
    assert.deepEqual(await starts(), before);
    await project().isUnchanged();
  });

  it("then has no dependency by which a replacement harms another VM, or takes data along", async () => {
    const state = await project().resources();
    assert.deepEqual(harmToOtherVms(state), { e1: [], e2: [], s1: [], s2: [] });
    assert.deepEqual(harmOfUnrelated(state), []);
  });

  it("keeps all keys, and the other VM's containers, when an etcd member's VM is replaced old first", () =>
    replaceEtcdVm(project(), { vm: "e2", order: "old first", former: "alive" }));

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});

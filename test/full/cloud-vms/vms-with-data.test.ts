import assert from "node:assert/strict";
import { naming } from "../../support/assertions.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import {
  ETCD_VMS,
  SWARM_VMS,
  type VmProject,
  vmProjectOfSuite,
} from "../../support/vms/project.ts";
import { acceptLoss, redisOn, removedByUpgrade, STARTS } from "../../support/vms/stories.ts";

const UP = "pulumi up --yes";

/** Runs a command that would delete VMs first, and takes the edit back. Returns the refusal. */
async function refusedReplacement(project: VmProject, vms: readonly string[], command: string) {
  const starts = () => Promise.all(vms.map((vm) => project.on(vm, STARTS)));
  const before = await starts();
  const former = project.plan().vms;
  for (const vm of vms) project.replace(vm, true);
  const message = await project.refusal(command);
  project.edit({ vms: former });
  assert.deepEqual(await starts(), before);
  return { message };
}

describe("a VM with the volumes of a container, a service and a Compose project of 1.5.0", function () {
  this.timeout(900_000);
  this.bail(true);
  const options = { release: "883979ca", isPrepared: true, parts: ["on swarm"] } as const;
  const project = vmProjectOfSuite(SWARM_VMS, options);
  const DATA = ["volume hits ", "volume rows ", "volume shop_second "];

  before(async () => {
    project().edit({ hasServiceVolume: true });
    await project().runs(QUICK_UP);
    for (const vm of SWARM_VMS) await redisOn(project(), vm, "set rows 1");
    await project().install();
  });

  it("is kept by the first preview after the upgrade, whose commands accept all losses", async () => {
    const former = project().plan().vms;
    project().replace("s2", true);
    const message = await project().refusal("pulumi preview");
    for (const volume of DATA) naming(volume)({ message });
    await project().runs(`${message.match(/pulumi config set .*/g)?.join("\n")}\npulumi preview`);
    project().edit({ vms: former });
    await project().runs("pulumi config rm dockernet:discardData");
  });

  it("has nothing restarted by the first up after the upgrade", async () => {
    const before = await project().on("s2", STARTS);
    assert.deepEqual(removedByUpgrade(await project().runs(UP)), []);
    assert.equal(await project().on("s2", STARTS), before);
  });

  it("is then kept by an update without a preview, whose edit can be taken back", async () => {
    const refusal = await refusedReplacement(project(), ["s2"], QUICK_UP);
    for (const volume of DATA) naming(volume)(refusal);
    await project().isUnchanged();
  });

  it("is replaced after one command has accepted the loss, and its successor is kept", async () => {
    project().replace("s2", true);
    await acceptLoss(project(), await project().refusal(UP));
    await project().runs(UP);
    assert.equal(await redisOn(project(), "s2", "-h db1 get rows"), "1");
    await project().isUnchanged();
    naming("volume rows ")(await refusedReplacement(project(), ["s2"], QUICK_UP));
  });

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});

describe("the VMs of an etcd cluster", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(ETCD_VMS, { isPrepared: true, etcdOn: "trixie" });
  const value = () => project().on("e1", etcdctl("e1", "get --print-value-only kept"));

  it("keep a sole member through an update without a preview", async () => {
    project().edit({ members: ["e1"] });
    await project().runs(QUICK_UP);
    await project().on("e1", etcdctl("e1", "put kept yes"));
    naming("e1", "discardData")(await refusedReplacement(project(), ["e1"], QUICK_UP));
    assert.equal(await value(), "yes");
    await project().isUnchanged();
  });

  it("are kept when an edit would replace both VMs of a pair", async () => {
    project().edit({ members: ETCD_VMS });
    await project().runs(QUICK_UP);
    naming("e1", "e2", "discardData")(await refusedReplacement(project(), ETCD_VMS, UP));
    assert.equal(await value(), "yes");
  });

  it("keep the last copy of that pair through updates without a preview, and recover from that copy", async () => {
    const former = project().plan().vms;
    for (const vm of ETCD_VMS) project().replace(vm, true, "reused");
    await project().refusal(QUICK_UP);
    const [, kept = assert.fail()] =
      /vm-(e\d) can be/.exec(await project().refusal(QUICK_UP)) ?? [];
    project().editVm(kept, { generation: former[kept]?.generation });
    await project().runs(QUICK_UP);
    assert.equal(await value(), "yes");
    await assertSameData(ETCD_VMS, project().on);

    project().replace(kept, true, "reused");
    await project().runs(QUICK_UP);
    assert.equal(await value(), "yes");
    await project().isUnchanged();
  });

  it("are both replaced once that loss is accepted", async () => {
    for (const vm of ETCD_VMS) project().replace(vm, true);
    await acceptLoss(project(), await project().refusal(UP));
    await project().runs(UP);
    assert.equal(await value(), "");
    await project().isUnchanged();
  });

  it("leave nothing when they are destroyed", () => project().leavesNothing());
});

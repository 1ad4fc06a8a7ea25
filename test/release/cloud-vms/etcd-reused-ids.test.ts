import assert from "node:assert/strict";
import { naming } from "../../support/assertions.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { ETCD_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import {
  acceptLoss,
  replaceEtcdVm,
  replaceOnlyVm,
  STARTS,
  targetsOf,
} from "../../support/vms/stories.ts";

describe("an etcd pair of 1.4.0, on VMs whose ids are paths that come back", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(ETCD_VMS, { release: "460204e7", hasCloudIds: true });
  const onBoth = (script: (vm: string) => string) =>
    Promise.all(ETCD_VMS.map((vm) => project().on(vm, script(vm))));
  const values = () => onBoth((vm) => etcdctl(vm, "get --print-value-only kept"));

  async function recoversWithOneUp(): Promise<void> {
    await project().runs("pulumi up --yes");
    assert.deepEqual(await values(), ["yes", "yes"]);
    await assertSameData(ETCD_VMS, project().on);
    await project().isUnchanged();
  }

  before(async () => {
    await project().runs(QUICK_UP);
    await project().on("e1", etcdctl("e1", "put kept yes"));
  });

  it("restarts and replaces nothing in the first up after the upgrade", async () => {
    const before = await onBoth(() => STARTS);
    await project().install();
    assert.doesNotMatch(await project().runs("pulumi up --yes"), /\d+ (to )?(replace|delete)/);
    assert.deepEqual(await onBoth(() => STARTS), before);
    await project().isUnchanged();
  });

  it("does not take a silent VM for a new VM", async () => {
    await project().on("e2", "systemctl stop ssh");
    await project().runs("pulumi preview --expect-no-changes");
    await project().on("e2", "systemctl start ssh");
    await project().isUnchanged();
  });

  it("recovers after --target has replaced only a VM", async () => {
    await replaceOnlyVm(project(), "e2");
    await recoversWithOneUp();
  });

  it("recovers after refresh has dropped a deleted VM", async () => {
    await project().runs(`docker rm --force --volumes ${project().containerOf("e1")}
      pulumi refresh --yes ${targetsOf("e1")}`);
    await recoversWithOneUp();
  });

  it("keeps a VM's serial when the VM's resource is renamed in the state, and back", async () => {
    const urn = (name: string) =>
      `'urn:pulumi:vms::package::pulumi-nodejs:dynamic:Resource::${name}'`;
    await project().runs(`pulumi state rename --yes ${urn("cloud-e1")} cloud2-e1
      sed -i 's/.cloud-.{name}./name === "e1" ? "cloud2-e1" : &/' index.ts`);
    await project().isUnchanged();
    await project().runs(`pulumi state rename --yes ${urn("cloud2-e1")} cloud-e1
      sed -i 's/name === "e1" ? "cloud2-e1" : //' index.ts`);
  });

  it("waits for the address of a new VM that comes 30 s after sshd", async () => {
    project().editVm("e2", { isAddressLate: true });
    await replaceEtcdVm(project(), { vm: "e2", order: "old first", former: "alive", id: "path" });
  });

  it("refuses the loss of the last copy while the other member has not joined", async () => {
    project().replace("e2", true, "reused");
    await project().interrupt(/etcd-roster updated/);
    const former = project().containerOf("e1");
    project().replace("e1", false, "path");
    naming("on e1", "discardData")({ message: await project().refusal("pulumi preview") });

    const refused = await project().refusal(QUICK_UP);
    await project().runs(`docker exec ${former} test -d /var/lib/dockernet-etcd-e1/data/member`);
    await acceptLoss(project(), refused);
    await project().runs(QUICK_UP);
    assert.deepEqual(await values(), ["", ""]);
    await project().isUnchanged();
  });

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});

import assert from "node:assert/strict";
import { naming } from "../../support/assertions.ts";
import { writeFiles } from "../../support/compose/projects.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { composeFileOf, SWARM_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import { acceptLoss, redisOn, STARTS, targetsOf } from "../../support/vms/stories.ts";

describe("a swarm of 1.4.0, on VMs whose ids are paths that come back", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(SWARM_VMS, { release: "460204e7", hasCloudIds: true });

  async function workerStartsEmpty(): Promise<void> {
    assert.equal(await redisOn(project(), "s2", "-h db1 get rows"), "1");
    assert.equal(await redisOn(project(), "s2", "incr rows"), "1");
    await project().isUnchanged();
  }

  before(async () => {
    await project().runs(QUICK_UP);
    for (const vm of SWARM_VMS) await redisOn(project(), vm, "set rows 1");
  });

  it("replaces the worker with the loss that 1.4.0 has stored, and restarts nothing else", async () => {
    const before = await project().on("s1", STARTS);
    project().replace("s2", true, "reused");
    await acceptLoss(project(), await project().refusal("pulumi preview"));
    await project().install();
    await project().runs("pulumi up --yes");
    assert.equal(await project().on("s1", STARTS), before);
    await workerStartsEmpty();
  });

  it("advises no loss when the update of a VM fails", async () => {
    project().editVm("s1", { failsToUpdate: true });
    const printed = await project().refusal(`${QUICK_UP} --continue-on-error`);
    naming("the cloud has refused")({ message: printed });
    assert.doesNotMatch(printed, /discardData/);
    project().editVm("s1", { failsToUpdate: false });
    await project().isUnchanged();
  });

  it("refuses the next loss under the same id, also after --target has deleted the VM", async () => {
    project().replace("s2", true, "reused");
    naming("shop_second")({ message: await project().refusal("pulumi preview") });
    // The cloud's resource depends on the test's container, whose replacement no veto can stop.
    naming("shop_second")({ message: await project().refusal(`${QUICK_UP} ${targetsOf("s2")}`) });
    naming("shop_second")({ message: await project().refusal("pulumi preview") });
    const refused = await project().refusal(QUICK_UP);
    naming("shop_second")({ message: refused });
    await acceptLoss(project(), refused);
  });

  it("needs no further consent after an update that fails with the loss accepted", async () => {
    await project().runs("cp compose.yaml good.yaml");
    writeFiles(project().folder, {
      "compose.yaml": composeFileOf({ build: "broken" }),
      "broken/Dockerfile": "FROM scratch\nCOPY missing /\n",
    });
    naming("missing")({ message: await project().refusal(QUICK_UP) });
    await project().runs("mv good.yaml compose.yaml");
    await project().runs("pulumi up --yes");
    await workerStartsEmpty();
  });

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});

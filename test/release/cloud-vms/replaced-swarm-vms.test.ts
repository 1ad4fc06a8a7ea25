import assert from "node:assert/strict";
import { SMALL_MTU, SWARM_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import { replacementsOf, replaceSwarmVm, titleOf } from "../../support/vms/stories.ts";

describe("a swarm with a Compose project on VMs of the same program", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(SWARM_VMS, { smallMtuOn: "s2", hasCloudIds: true });
  before(() => project().runs("pulumi up --yes"));

  it("gives the overlay the smaller MTU of the worker", async () => {
    const mtu = await project().on("s1", "docker exec shop-db1-1 cat /sys/class/net/eth0/mtu");
    assert.equal(Number(mtu), SMALL_MTU - 50);
  });

  for (const replacement of replacementsOf(SWARM_VMS)) {
    it(`keeps the other VM's rows when ${titleOf(replacement)}`, () =>
      replaceSwarmVm(project(), replacement));
  }

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});

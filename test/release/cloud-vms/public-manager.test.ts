import assert from "node:assert/strict";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { SWARM_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import { replaceSwarmVm, STARTS } from "../../support/vms/stories.ts";

describe("a swarm of 1.4.0 with public addresses, whose hosts have `identity`", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(SWARM_VMS, {
    release: "460204e7",
    hasPublicAddresses: true,
    hasIdentity: true,
    lacksResource: true,
    bootSec: 120,
    parts: ["on swarm"],
  });
  const starts = () => Promise.all(SWARM_VMS.map((vm) => project().on(vm, STARTS)));
  before(() => project().runs(QUICK_UP));

  it("restarts nothing when `resource` takes the place of `identity`, or `identity` comes back", async () => {
    const before = await starts();
    await project().install();
    await project().runs("pulumi config set dockernet:acceptClearTraffic true");
    project().edit({ lacksResource: false, bootSec: undefined });
    for (const hasIdentity of [false, true, false]) {
      project().edit({ hasIdentity });
      assert.doesNotMatch(await project().runs("pulumi up --yes"), /\d+ (to )?(replace|delete)/);
    }
    assert.deepEqual(await starts(), before);
    await project().isUnchanged();
  });

  it("replaces the manager new first", () =>
    replaceSwarmVm(project(), { vm: "s1", order: "new first", former: "alive" }));

  it("replaces the manager old first, and waits for an address that comes 30 s after sshd", async () => {
    project().editVm("s1", { isAddressLate: true });
    await replaceSwarmVm(project(), { vm: "s1", order: "old first", former: "alive" });
  });

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});

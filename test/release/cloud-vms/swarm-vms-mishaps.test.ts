import assert from "node:assert/strict";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { SWARM_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import { acceptLoss, redisOn, replaceSwarmVm } from "../../support/vms/stories.ts";

describe("a swarm whose hosts get `resource` later", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(SWARM_VMS, {
    lacksResource: true,
    bootSec: 120,
    parts: ["on swarm"],
  });
  before(async () => {
    await project().runs(QUICK_UP);
    for (const vm of SWARM_VMS) await redisOn(project(), vm, "set rows 1");
  });

  it("replaces nothing for `resource`", async () => {
    project().edit({ lacksResource: false, bootSec: undefined });
    assert.doesNotMatch(await project().runs("pulumi up --yes"), /\d+ (to )?(replace|delete)/);
    await project().isUnchanged();
  });

  it("keeps the former VM when an update without a preview would lose its data", async () => {
    const former = project().containerOf("s2");
    project().replace("s2", false);
    const refused = await project().refusal(QUICK_UP);
    const rows = await project().runs(
      `docker exec ${former} docker exec shop-db2-1 redis-cli get rows`,
    );
    assert.equal(rows, "1");

    await acceptLoss(project(), refused);
    await project().runs(QUICK_UP);
    assert.equal(await redisOn(project(), "s2", "-h db1 get rows"), "1");
    await project().isUnchanged();
  });

  it("advises the replacement of a dead VM, whose preview names a plain container's volume", async () => {
    await project().cutPower("s2");
    const refused = await project().refusal(QUICK_UP);
    const replace = `${/pulumi up .*--replace .*/.exec(refused)?.[0] ?? assert.fail(refused)} --yes`;
    const loss = await project().refusal(replace);
    assert.match(loss, /volume hits .*hits-redis/);
    await acceptLoss(project(), loss);
    // A VM that comes first needs a name and an address of its own.
    project().replace("s2", false);
    await project().runs(replace);
    assert.equal(await redisOn(project(), "s2", "-h db1 get rows"), "1");
  });

  it("keeps the worker's rows when the dead manager is replaced new first", () =>
    replaceSwarmVm(project(), { vm: "s1", order: "new first", former: "dead" }));

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});

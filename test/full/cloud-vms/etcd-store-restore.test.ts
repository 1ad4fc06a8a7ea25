import assert from "node:assert/strict";
import { eventually } from "../../support/assertions.ts";
import { etcdOnVms, folderOf, UP, unitOf } from "../../support/etcd/onVms.ts";
import { ETCD_VMS } from "../../support/vms/project.ts";

describe("the package's restore of an etcd in which engines keep their networks", function () {
  this.timeout(900_000);
  this.bail(true);
  const etcd = etcdOnVms(ETCD_VMS, "bookworm");
  const { project, on } = etcd;
  const networkId = () => on("e2", "docker network inspect --format {{.Id}} demo");
  const loseAllData = () =>
    Promise.all(
      ETCD_VMS.map((vm) => on(vm, `systemctl stop ${unitOf(vm)}; rm -r ${folderOf(vm)}/data`)),
    );
  async function servesAgain(): Promise<void> {
    await etcd.assertEverywhere("kept", "yes");
    await eventually(() => on("e1", "docker exec on-e1 ping -c 1 -W 2 10.10.0.251"), 60_000, 1000);
    await etcd.assertHealthy();
  }
  let firstId: string;

  before(async () => {
    await etcd.write("e1", "kept", "yes");
    await project().runs("npx dockernet backup early.tar");
    project().edit({ parts: ["overlay"] });
    await project().runs(`${UP}; npx dockernet backup late.tar`);
    firstId = await networkId();
  });

  it("keeps a network that is newer than the backup", async () => {
    await project().runs("npx dockernet restore early.tar --yes --overwrite");
    await servesAgain();
    assert.equal(await networkId(), firstId);
  });

  it("takes the network from the backup after all data is lost", async () => {
    await loseAllData();
    await project().runs("npx dockernet restore late.tar --yes");
    await servesAgain();
    assert.equal(await networkId(), firstId);
  });

  it("names the commands that create a network anew which the backup lacks", async () => {
    await loseAllData();
    const printed = await project().runs("npx dockernet restore early.tar --yes");
    const [update] = /pulumi up --stack \S+/.exec(printed) ?? assert.fail(printed);
    const [restart] = /systemctl restart docker/.exec(printed) ?? assert.fail(printed);
    await Promise.all(ETCD_VMS.map((vm) => on(vm, restart)));
    await project().runs(`${update} --yes`);
    await servesAgain();
  });
});

import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { startRequests } from "../../../bench/requests.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import { PROCESS_IDS } from "../../support/hosts/processes.ts";
import { PINGS, pingsFromStranger, portsOpenToStranger } from "../../support/hosts/stranger.ts";
import {
  addPublishedRedis,
  createShop,
  DATABASE,
  makeShopOwner,
  privateAddressAnswers,
  type ShopOwner,
  TYPE_CHECK,
} from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";

describe("the doors of a project from the template of 1.5.0, on hosts with a public and a private interface", function () {
  this.timeout(1_800_000);
  this.bail(true);
  const hosts = bareHostsOfSuite("trixie", { cloud: "two-interfaces" });
  const UP = "pulumi up --yes --skip-preview";
  const UNCHANGED = "pulumi preview --expect-no-changes";
  let owner: ShopOwner;

  const url = () => `http://${hosts().sshAddress("h1")}/`;
  const processes = () => Promise.all(["h1", "h2"].map((host) => hosts().on(host, PROCESS_IDS)));
  const openPorts = () => portsOpenToStranger(hosts(), "h1", [80, 6379]);
  const pingsFromNeighbour = async () => {
    const address = hosts().settings[1]?.address ?? assert.fail();
    const send = (script: string) => hosts().on("h3", script);
    return pingsFromStranger(hosts(), DATABASE, { send, address });
  };

  before(async () => {
    owner = await makeShopOwner("owner", makeTeam(), hosts(), await tarballOf("883979ca"));
    await createShop(owner, hosts(), privateAddressAnswers(hosts()));
    await addPublishedRedis(owner, hosts());
    await owner.runs(`pulumi config set --secret dbPassword a-password; ${UP}`);
    await hosts().add();
    await hosts().on(
      "h3",
      "apt-get update -qq; apt-get install -y iproute2 iputils-ping >/dev/null",
    );
  });
  after(() => owner?.remove());

  it("shuts the private network out at the upgrade, without a restart or a lost request", async () => {
    assert.equal(await pingsFromNeighbour(), PINGS);
    copyFileSync(await tarballOf(), join(owner.home, "next.tgz"));
    await owner.runs(`npm install ../next.tgz; ${TYPE_CHECK}`);
    const before = await processes();
    const endRequests = startRequests(url());
    await owner.runs("pulumi up --yes");
    const { sent, failed } = await endRequests();
    console.log(`      ${failed} of ${sent} requests failed`);
    assert.deepEqual([failed, await processes()], [0, before]);
    assert.equal(await pingsFromNeighbour(), 0);
    await owner.runs(UNCHANGED);
  });

  it("closes the port of an added redis by the changelog's edit, and keeps the proxy", async () => {
    assert.deepEqual(await openPorts(), [80, 6379]);
    const proxy = () => hosts().on("h1", "docker inspect -f {{.Id}} shop-production-proxy-1");
    const before = await proxy();
    await owner.runs(`sed -i /publishAddress/d index.ts
      sed -i 's/"\${PORT}:80"/"0.0.0.0:\${PORT}:80"/' compose.yaml; ${UP}`);
    assert.deepEqual([await openPorts(), await proxy()], [[80], before]);
  });
});

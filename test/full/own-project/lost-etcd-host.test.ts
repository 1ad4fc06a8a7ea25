import assert from "node:assert/strict";
import { writeFiles } from "../../support/compose/projects.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { authorizeKeysScript, makeTeam } from "../../support/hosts/colleague.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { QUICK_UP, suggested } from "../../support/hosts/runningShop.ts";
import {
  createProject,
  makeShopOwner,
  type ShopOwner,
} from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";

describe("an own program with two etcd members that loses a host", function () {
  this.timeout(1_200_000);
  const hosts = bareHostsOfSuite("bookworm");
  let owner: ShopOwner;

  function writeProgram(argument = ""): void {
    const members = hosts().settings.map(({ name, address, hostKey, user }) => ({
      memberName: name,
      address,
      host: { kind: "ssh", sudo: true, connection: { host: address, hostKey, user } },
    }));
    writeFiles(owner.home, {
      "shop/index.ts": `import { EtcdCluster } from "dockernet";
        new EtcdCluster("etcd", { owner: "shop/production", members: ${JSON.stringify(members)}, ${argument} });`,
    });
  }

  /** Returns the argument that `recover` asks for. */
  async function loseAndForget(name: string, how: "rebuild" | "replace"): Promise<string> {
    await hosts()[how](name);
    await hosts().on(name, authorizeKeysScript(owner));
    writeProgram();
    const { printed } = await owner.tries("pulumi up --yes");
    const plan = await owner.runs(`${suggested("npx dockernet", printed)} --yes`);
    return /continueFrom: "\w+"/.exec(plan)?.[0] ?? assert.fail(plan);
  }

  async function keepsItsKey(argument: string): Promise<void> {
    writeProgram(argument);
    await owner.runs(QUICK_UP);
    for (const name of ["h1", "h2"])
      assert.equal(await hosts().on(name, etcdctl(name, "get --print-value-only kept")), "yes");
    await assertSameData(["h1", "h2"], hosts().on);
    writeProgram();
    await owner.runs(`${QUICK_UP}; pulumi preview --expect-no-changes`);
  }

  before(async () => {
    owner = await makeShopOwner("first", makeTeam(), hosts(), await tarballOf());
    await createProject(owner, hosts(), ["dbPassword=unused"]);
    writeProgram();
    await owner.runs(QUICK_UP);
    await hosts().on("h1", etcdctl("h1", "put kept yes"));
  });
  after(() => owner?.remove());

  it("founds no empty cluster on the reinstalled first host, and continues from the survivor", async () => {
    const argument = await loseAndForget("h1", "rebuild");
    const { code, printed } = await owner.tries(QUICK_UP);
    assert.notEqual(code, 0);
    assert.ok(printed.includes(argument), printed);
    assert.doesNotMatch(printed, /npx lab/);
    assert.equal(await hosts().on("h1", "pidof etcd || :"), "");
    await keepsItsKey(argument);
  });

  it("keeps its keys when the first host is replaced at a new address", async () => {
    await keepsItsKey(await loseAndForget("h1", "replace"));
  });

  it("keeps its keys when the second host is replaced at a new address", async () => {
    await keepsItsKey(await loseAndForget("h2", "replace"));
  });

  it("can be destroyed after the loss", async () => {
    await hosts().cutPower("h1");
    await owner.runs("npx dockernet recover --lost h1 --yes; pulumi destroy --yes");
    assert.equal(await hosts().on("h2", "pidof etcd || :"), "");
  });
});

import assert from "node:assert/strict";
import { visit } from "../../support/hosts/application.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import { createReadmeProject, createReadmeStack } from "../../support/hosts/readmeProject.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { makeShopOwner, type ShopOwner } from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";
import { applyPlan } from "../../support/stacks/plans.ts";

describe("saved plans of the README's own program", function () {
  this.timeout(1_200_000);
  this.bail(true);
  const hosts = bareHostsOfSuite("trixie");
  let owner: ShopOwner;

  const urlOf = (port: number) => `http://${hosts().sshAddress("h1")}:${port}/`;
  const etcdProcesses = () =>
    Promise.all(["h1", "h2"].map((host) => hosts().on(host, "pidof etcd")));
  const addEtcdArguments = (text: string) =>
    owner.runs(`sed -i 's/memberPrefix:/${text}, &/' index.ts`);
  /** Returns the distinct lines in which a preview announces something about a member. */
  const announced = (preview: string) =>
    [...new Set(preview.match(/(will|may) restart etcd member .*|restarts nothing.*/g))].sort();

  before(async () => {
    owner = await makeShopOwner("owner", makeTeam(), hosts(), await tarballOf());
    await createReadmeProject(owner, hosts());
    await createReadmeStack(owner, hosts(), "dev", {
      etcdPort: 2379,
      counterPort: 5000,
      nginxPort: 80,
    });
  });
  after(() => owner?.remove());

  it("are saved for the first up, whose preview announces no restart", async () => {
    assert.deepEqual(announced(await owner.runs("pulumi preview --save-plan ~/plan.json")), []);
    await owner.runs(QUICK_UP);
    assert.equal(await visit(urlOf(5000)), 1);
  });

  it("apply without a change", async () => {
    assert.doesNotMatch(await applyPlan(owner), / to (create|update|replace|delete)/);
  });

  it("apply for a changed port", async () => {
    await owner.runs("pulumi config set counterPort 5001");
    await applyPlan(owner);
    assert.equal(await visit(urlOf(5001)), 2);
  });

  it("apply for new flags of etcd, and the preview names the flags, the members and the pause", async () => {
    await addEtcdArguments(
      'flags: { "snapshot-count": "5000", "max-txn-ops": "256" }, compaction: "2h"',
    );
    const lines = announced(await applyPlan(owner));
    assert.equal(lines.length, 2, lines.join("\n"));
    for (const [index, line] of lines.entries())
      assert.match(
        line,
        new RegExp(
          `^will .*dev-node${index + 1} .*--max-txn-ops=256, --snapshot-count=5000.*writes pause`,
        ),
      );
    assert.match(await hosts().on("h2", "pgrep -a etcd"), /--snapshot-count=5000/);
  });

  it("are saved for a rotation, which the preview announces as a restart", async () => {
    const before = await etcdProcesses();
    await addEtcdArguments('rotation: "second"');
    const lines = announced(await owner.runs("pulumi preview --save-plan ~/plan.json"));
    await owner.runs(QUICK_UP);
    assert.deepEqual(
      lines.map((line) => /^will .*certificates/.test(line)),
      [true, true],
    );
    assert.notDeepEqual(await etcdProcesses(), before);
  });

  it("apply for another version of the package's scripts, which restarts nothing and says so", async () => {
    const before = await etcdProcesses();
    await owner.runs("sed -i '$i NEWER=yes' node_modules/dockernet/dist/host/script/verbs.sh");
    assert.match(announced(await applyPlan(owner)).join("\n"), /^restarts nothing.*dockernet\)$/);
    assert.deepEqual(await etcdProcesses(), before);
  });

  it("apply for a release", async () => {
    await owner.runs("sed -i 's/Hello[^!]*/Hello plan/' node_modules/dockernet/images/web/app.py");
    await applyPlan(owner);
    assert.match(await (await fetch(urlOf(5001))).text(), /Hello plan.*seen 3 times/s);
  });
});

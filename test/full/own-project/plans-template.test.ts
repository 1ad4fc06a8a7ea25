import assert from "node:assert/strict";
import { visit } from "../../support/hosts/application.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import { createShop, makeShopOwner, type ShopOwner } from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";
import { applyPlan } from "../../support/stacks/plans.ts";

describe("saved plans of template-hosts", function () {
  this.timeout(1_200_000);
  this.bail(true);
  const hosts = bareHostsOfSuite("trixie");
  let owner: ShopOwner;

  const urlOf = (port: number) => `http://${hosts().sshAddress("h1")}:${port}/`;

  before(async () => {
    owner = await makeShopOwner("owner", makeTeam(), hosts(), await tarballOf());
    await createShop(owner, hosts(), ["dbPassword=unused"]);
    await owner.runs("pulumi config set --secret dbPassword correct-horse");
  });
  after(() => owner?.remove());

  it("are saved for the first up, which must then run without its plan", async () => {
    await owner.runs("pulumi preview --save-plan ~/plan.json; pulumi up --yes --skip-preview");
    assert.equal(await visit(urlOf(80)), 1);
  });

  it("apply without a change", async () => {
    assert.doesNotMatch(await applyPlan(owner), / to (create|update|replace|delete)/);
  });

  it("apply for a changed port", async () => {
    await owner.runs("pulumi config set port 8080");
    await applyPlan(owner);
    assert.equal(await visit(urlOf(8080)), 2);
  });

  for (const [index, greeting] of ["first", "second"].entries())
    it(`apply for the ${greeting} release`, async () => {
      await owner.runs(`sed -i 's/Hello[^!]*/Hello ${greeting}/' web/app.py`);
      await applyPlan(owner);
      const page = await (await fetch(urlOf(8080))).text();
      assert.match(page, new RegExp(`Hello ${greeting}.*seen ${index + 3} times`, "s"));
    });

  it("fail with the cause if a release crashes, and the site stays up", async () => {
    await owner.runs("echo 'import missing_module' | cat - web/app.py >app.py; mv app.py web");
    await assert.rejects(applyPlan(owner), /missing_module/);
    assert.equal(await visit(urlOf(8080)), 5);
  });
});

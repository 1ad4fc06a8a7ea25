import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assignments } from "../../../components/internal/shell/scriptText.ts";
import { RECIPES, type Recipe } from "../../support/guides.ts";
import { authorizeKeysScript } from "../../support/hosts/colleague.ts";
import { daily, QUICK_UP, shopOfSuite, variablesOf } from "../../support/hosts/runningShop.ts";
import { TYPE_CHECK } from "../../support/hosts/templateProject.ts";

describe("the recipes of the guide to operating an application", function () {
  this.timeout(1_200_000);
  this.bail(true);
  let firstPreview: string;
  const { hosts, team, owner, runs, hasItsRows } = shopOfSuite(async (user) => {
    firstPreview = await user.runs("pulumi preview");
  });
  const swarmNodes = () => hosts().on("h1", "docker node ls --format {{.Hostname}}:{{.Status}}");
  const containersOn = (host: string) => hosts().on(host, "docker ps --format {{.Names}} | sort");

  async function follow({ file, edits, commands }: Recipe, variables = ""): Promise<void> {
    const edited = join(owner().home, "shop", file);
    for (const [before, after] of edits) {
      const text = readFileSync(edited, "utf8");
      assert.ok(text.includes(before), before);
      writeFileSync(edited, text.replace(before, after));
    }
    if (edits.length > 0 && file === "index.ts") await runs(TYPE_CHECK);
    await runs(`${variables}\n${commands}`);
  }

  it("begin with a preview that says that the bare hosts have no Docker yet", () => {
    assert.match(firstPreview, /node1.*Docker is not installed yet/);
    assert.doesNotMatch(firstPreview, /not found/);
  });

  it("add a third host for the service web, and remove the host again", async () => {
    await hosts().add();
    await hosts().on("h3", authorizeKeysScript(owner()));
    await runs("cp index.ts ..");
    await follow(RECIPES.thirdHost, variablesOf(hosts(), 3));
    assert.equal(await containersOn("h3"), "shop-production-web-1\nshop-production-web-2");
    assert.equal(await swarmNodes(), "h1:Ready\nh2:Ready\nh3:Ready");
    await hasItsRows();

    await runs(`cp ../index.ts .; ${QUICK_UP}`);
    assert.equal(await swarmNodes(), "h1:Ready\nh2:Ready");
    await hasItsRows();
  });

  // POSTGRES_IMAGE names the tests' own image, so the version of PostgreSQL stays the same.
  it("move the rows to a new volume for a major version, and keep the old volume", async () => {
    await runs(`ssh node1 docker stop shop-production-proxy-1\n${daily("pg_dump")}`);
    await follow(RECIPES.majorVersion, `pulumi preview | grep -m1 -o "pulumi config set .*" | sh`);
    await hasItsRows();
    const volumes = await hosts().on("h2", "docker volume ls --quiet --filter name=shop- | sort");
    assert.equal(volumes, "shop-production_data\nshop-production_data18");
  });

  it("go on without the database's host, with all rows of the dump", async () => {
    await runs(daily("pg_dump"));
    await hosts().cutPower("h2");
    await follow(RECIPES.lostHost);
    assert.match(await containersOn("h1"), /shop-production-db-1/);
    assert.equal(await swarmNodes(), "h1:Ready");
    await hasItsRows();
    await runs("pulumi preview --expect-no-changes");
  });

  it("move the state to another backend, and restart nothing", async () => {
    const first = team.env.PULUMI_BACKEND_URL ?? "";
    const second = `file://${await runs("mkdir ~/backend; echo ~/backend")}`;
    const before = await hosts().on("h1", "docker ps --quiet");
    await follow(RECIPES.backend, assignments({ old_backend: first, new_backend: second }));
    assert.deepEqual(JSON.parse(await runs("pulumi stack ls --json")), []);
    await follow(RECIPES.backend, assignments({ old_backend: second, new_backend: first }));
    assert.equal(await runs("pulumi config get dbPassword"), "correct-horse");
    assert.equal(await hosts().on("h1", "docker ps --quiet"), before);
  });

  it("rename the stack, and keep the rows", async () => {
    await follow(RECIPES.rename);
    assert.equal(await runs("pulumi stack --show-name"), "live");
    await hasItsRows();
    await runs("pulumi preview --expect-no-changes");
  });
});

import assert from "node:assert/strict";
import { visit } from "../../support/hosts/application.ts";
import { authorizeKeysScript } from "../../support/hosts/colleague.ts";
import {
  daily,
  GUIDE,
  QUICK_UP,
  shopOfSuite,
  suggested,
  variablesOf,
} from "../../support/hosts/runningShop.ts";
import { writeSshConfig } from "../../support/hosts/templateProject.ts";

describe("a project from the template that loses its hosts", function () {
  this.timeout(1_800_000);
  const { hosts, owner, runs, refusal, hasItsRows, url } = shopOfSuite();
  const containersOn = (name: string) => hosts().on(name, "docker ps --all --quiet");

  /** Loses a host, tries `up` on the new machine, and follows the guide. Returns recover's output. */
  async function loseAndForget(number: number, how: "rebuild" | "replace"): Promise<string> {
    const survivor = `h${3 - number}`;
    const before = await containersOn(survivor);
    await hosts()[how](`h${number}`);
    await hosts().on(`h${number}`, authorizeKeysScript(owner()));
    writeSshConfig(owner().home, hosts());

    const settings = GUIDE.forgetHost.replace(/^npx .*\n/, "");
    const refused = await refusal(`${variablesOf(hosts(), number)}\n${settings}${QUICK_UP}`);
    assert.equal(
      suggested("npx dockernet", refused),
      `npx dockernet recover --stack production --lost node${number}`,
    );
    assert.doesNotMatch(refused, /(creat|updat|delet)ing .*\(0s\)/);

    const printed = await runs(`${variablesOf(hosts(), number)}\n${GUIDE.forgetHost}`);
    assert.equal(await containersOn(survivor), before);
    return printed;
  }

  async function isWhole(): Promise<void> {
    await hasItsRows();
    assert.equal(await hosts().on("h1", "docker node ls --format {{.Status}}"), "Ready\nReady");
    await runs("pulumi preview --expect-no-changes");
  }

  async function losesManager(how: "rebuild" | "replace"): Promise<void> {
    assert.doesNotMatch(await loseAndForget(1, how), /shop-production_data/);
    await runs(GUIDE.rebuild);
    await isWhole();
  }

  async function losesDatabase(how: "rebuild" | "replace"): Promise<void> {
    await runs(daily("pg_dump"));
    assert.match(await loseAndForget(2, how), /volume shop-production_data/);
    const [preparation = "", restore = ""] = GUIDE.restore.split(/^(?=.*pg_restore)/m);
    await runs(preparation);
    await assert.rejects(fetch(url()));
    await runs(restore);
    await isWhole();
  }

  it("keeps the rows when the manager is reinstalled", () => losesManager("rebuild"));

  it("restores the rows when the database's host is reinstalled", () => losesDatabase("rebuild"));

  it("has saved the states for the owner alone, and keeps the password encrypted", async () => {
    assert.equal(await runs("stat -c %a ~/.local/state/dockernet/*"), "600\n600");
    const states = await runs("cat ~/.local/state/dockernet/*; pulumi stack export");
    assert.ok(states.includes("ciphertext"));
    assert.ok(!/correct-horse|"plaintext"/.test(states));
  });

  it("keeps the rows of production and staging when the manager gets a new address", async () => {
    await runs(daily("stack init staging"));
    assert.equal(await visit(url(8080)), 1);
    await losesManager("replace");
    await runs(
      `${variablesOf(hosts(), 1)}; export PULUMI_STACK=staging\n${GUIDE.forgetHost}${GUIDE.rebuild}`,
    );
    assert.equal(await visit(url(8080)), 2);
  });

  it("restores the rows when the database's host gets a new address", () =>
    losesDatabase("replace"));

  it("destroys a stack that has lost its worker, and leaves the other stack running", async () => {
    await runs(`npx dockernet recover --stack staging --lost node2 --yes
      pulumi destroy --stack staging --yes`);
    assert.doesNotMatch(await hosts().on("h1", "docker ps -a; docker network ls"), /staging/);
    await isWhole();
  });

  it("destroys a stack that has lost its manager, and keeps the survivor's volume", async () => {
    await hosts().cutPower("h1");
    await runs("npx dockernet recover --lost node1 --yes; pulumi destroy --yes");
    const left =
      "docker ps -aq; docker volume ls -q; docker info --format {{.Swarm.LocalNodeState}}";
    assert.equal(await hosts().on("h2", left), "shop-production_data\ninactive");
  });
});

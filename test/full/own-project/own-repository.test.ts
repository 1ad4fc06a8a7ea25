import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { startRequests } from "../../../bench/requests.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { blocksOfGuide, CI_JOBS, RECIPES } from "../../support/guides.ts";
import { visit } from "../../support/hosts/application.ts";
import { type BareHosts, makeBareHosts } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import { PINGS, pingsFromStranger, portsOpenToStranger } from "../../support/hosts/stranger.ts";
import {
  createShop,
  DATABASE,
  makeShopOwner,
  type OwnerOfBothKinds,
  privateAddressAnswers,
  type ShopOwner,
} from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";

const PASSWORD = "a $ecret 'pass' word";

describe("a project from the template, on two bare hosts behind NAT", function () {
  this.timeout(1_800_000);
  const unusedBlocks = new Set(blocksOfGuide("operating-application.md"));
  // recipes.test.ts runs these blocks.
  for (const { commands } of Object.values(RECIPES)) unusedBlocks.delete(commands);
  let hosts: BareHosts;
  let first: OwnerOfBothKinds;
  let second: ShopOwner;
  let production: string;
  let staging: string;

  /** Returns the page's block of commands that contains `text`. */
  function block(text: string): string {
    const found = [...unusedBlocks].find((each) => each.includes(text)) ?? assert.fail(text);
    unusedBlocks.delete(found);
    return found;
  }
  const inShop = (commands: string, user: ShopOwner = first) => user.runs(commands);
  const page = async (url: string) =>
    (await fetch(`${url}healthz`, { headers: { connection: "close" } })).text();
  const onBoth = (script: string) =>
    Promise.all(["h1", "h2"].map((host) => hosts.on(host, script)));
  const swarmStates = () =>
    onBoth("docker info --format {{.Swarm.LocalNodeState}} || echo inactive");

  before(async () => {
    hosts = await makeBareHosts("testing", { cloud: "nat", hasMirror: true });
    const team = makeTeam();
    const tarball = await tarballOf();
    first = await makeShopOwner("first", team, hosts, tarball);
    second = await makeShopOwner("second", team, hosts, tarball);
    production = `http://${hosts.sshAddress("h1")}:80/`;
    staging = production.replace(":80/", ":8080/");
  });
  after(async () => {
    for (const user of [first, second]) user?.remove();
    await hosts?.remove();
  });

  it("refuses a password in plain text, with a command that encrypts the password", async () => {
    await createShop(first.plain, hosts, [`dbPassword=${PASSWORD}`]);
    const { code, printed } = await first.tries("pulumi preview");
    assert.notEqual(code, 0);
    await inShop(/value=\$\(pulumi config get .*/.exec(printed)?.[0] ?? assert.fail(printed));
    assert.ok(!(await inShop("cat Pulumi.production.yaml")).includes("$ecret"));
  });

  it("refuses a NATed address in the preview, and lists the host's own address", async () => {
    const { code, printed } = await first.tries("pulumi preview");
    assert.notEqual(code, 0);
    for (const [index, { name, address }] of hosts.settings.entries())
      naming(
        hosts.sshAddress(name),
        address,
        `node${index + 1}PrivateAddress`,
      )({ message: printed });
    const settings = privateAddressAnswers(hosts).map((answer) => `--plaintext ${answer}`);
    await inShop(`pulumi config set-all ${settings.join(" ")}`);
  });

  it("deploys production, with the password only as a secret", async () => {
    // The template ignores .env, which here names the images for every clone.
    const printed =
      await first.plain.runs(`git init --quiet; git add .; git add -f .env; git commit --quiet --message Start
      pulumi up --yes; pulumi stack export`);
    assert.doesNotMatch(printed, /\$ecret|warning: /);
    assert.equal(await inShop("git ls-files node_modules"), "");
    assert.equal(
      await hosts.on("h1", "docker exec shop-production-web-1 printenv PGPASSWORD"),
      PASSWORD,
    );
    const { proxy, db } = JSON.parse(await inShop(block("stack output services")));
    assert.deepEqual(
      [proxy.host, proxy.urls, db.host, db.urls],
      ["node1", [production], "node2", []],
    );
    assert.deepEqual([await visit(production), await visit(production)], [1, 2]);
    assert.equal(
      await hosts.on("h2", "docker inspect -f {{.HostConfig.LogConfig.Type}} shop-production-db-1"),
      "local",
    );
  });

  it("drops the packets of a stranger, which the NAT delivers to the private address", async () => {
    assert.deepEqual(await portsOpenToStranger(hosts, "h1", [22, 80, 2377, 7946]), [22, 80]);
    await hosts.on("h2", "iptables -F INPUT");
    assert.equal(await pingsFromStranger(hosts, DATABASE), PINGS);
    await inShop("pulumi up --yes --skip-preview");
    assert.equal(await pingsFromStranger(hosts, DATABASE), 0);
  });

  it("deploys staging on the same hosts, with a database of its own", async () => {
    await inShop(block("stack init staging"));
    assert.deepEqual([await visit(staging), await visit(production)], [1, 3]);
  });

  it("changes nothing from a second clone, or from a CI job", async () => {
    await inShop("git add .; git commit --message Staging; git bundle create ../shop.bundle HEAD");
    copyFileSync(join(first.home, "shop.bundle"), join(second.home, "shop.bundle"));
    const before = await onBoth("docker ps --quiet");
    await inShop(
      `git clone ../shop.bundle .; npm ci
      for stack in production staging; do pulumi preview --stack $stack --expect-no-changes; done
      SSH_KEY=$(cat ~/.ssh/id_ed25519)\n${CI_JOBS.program}`,
      second,
    );
    assert.deepEqual(await onBoth("docker ps --quiet"), before);
  });

  it("brings both stacks back after a reboot with the manager last", async () => {
    // A swarm that a person has made lacks this script.
    await hosts.on("h2", "rm /var/lib/dockernet-swarm-reattach.sh");
    await Promise.all(["h1", "h2"].map(hosts.stop));
    await hosts.start("h2");
    await setTimeout(75_000);
    await hosts.start("h1");
    await eventually(
      async () => {
        assert.match(await page(production), /seen 3 /);
        assert.match(await page(staging), /seen 1 /);
        assert.equal(
          await hosts.on("h1", "docker ps --quiet --filter health=healthy | wc -l"),
          "4",
        );
      },
      300_000,
      3_000,
    );
  });

  it("destroys staging without a lost request or row of production, and names the kept volume", async () => {
    const endRequests = startRequests(production);
    const printed = await inShop(block("pulumi destroy"));
    const { sent, failed } = await endRequests();
    assert.deepEqual([failed, await visit(production)], [0, 3 + sent + 1]);
    naming("kept", "node2", "shop-staging_data")({ message: printed });
    await inShop("pulumi preview --refresh --expect-no-changes");
  });

  it("runs the other commands of the page", async () => {
    assert.match(await inShop(block("docker logs")), /gunicorn.*Python 3/s);
    assert.match(await inShop(`echo 'id; exit' | ${block("ssh -tt")}`), /nobody/);
    assert.match(await inShop(block("dockernet explain")), /node2 eth0/);
    await inShop(`sed -i s/Hello/Welcome/ web/app.py\n${block("git commit")}`);
    assert.match(await page(production), /Welcome/);
    await inShop(block("git revert"));
    assert.match(await page(production), /Hello/);
    await inShop(block("DOCKERNET_PULL"));
    await inShop(block("pg_dump"));
    const count = await visit(production);
    await inShop(block("pg_restore"));
    assert.equal(await visit(production), count);
    await inShop(block("alter user"));
    assert.equal(await visit(production), count + 1);
    assert.deepEqual([...unusedBlocks], []);
  });

  it("restarts nothing when both hosts get new SSH addresses", async () => {
    const starts = () => onBoth("docker inspect --format {{.State.StartedAt}} $(docker ps -q)");
    const before = await starts();
    for (const number of [1, 2]) {
      await hosts.changePublicAddress(`h${number}`);
      await inShop(`for stack in production staging; do
        pulumi config set --stack $stack node${number}Address ${hosts.sshAddress(`h${number}`)}
      done`);
    }
    staging = `http://${hosts.sshAddress("h1")}:8080/`;
    assert.doesNotMatch(await inShop("pulumi up --yes"), /replace|warning/);
    assert.deepEqual(await starts(), before);
  });

  it("keeps the swarm when the stack that has made it goes, and ends the swarm with the last stack", async () => {
    await inShop("pulumi up --stack staging --yes --skip-preview; pulumi destroy --yes");
    assert.deepEqual([await visit(staging), await swarmStates()], [2, ["active", "active"]]);
    assert.deepEqual(await portsOpenToStranger(hosts, "h1", [22, 2377]), [22]);
    await inShop(
      "pulumi preview --stack staging --expect-no-changes; pulumi destroy --stack staging --yes",
    );
    assert.deepEqual(await swarmStates(), ["inactive", "inactive"]);
    assert.doesNotMatch(
      String(await onBoth("! command -v iptables || iptables -S; ls /var/lib")),
      /dockernet-guard/,
    );
  });
});

import assert from "node:assert/strict";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { startRequests } from "../../../bench/requests.ts";
import { quote } from "../../../components/lib/util/quote.ts";
import { run } from "../../../components/lib/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { buildPackage } from "../../../toolchain/package/build.ts";
import { eventually } from "../../support/assertions.ts";
import { composeProgram, writeFiles } from "../../support/compose/projects.ts";
import { makeUser, visit } from "../../support/hosts/application.ts";
import { type BareHosts, makeBareHosts } from "../../support/hosts/bareHosts.ts";
import { type Colleague, makeTeam } from "../../support/hosts/colleague.ts";
import { buildTestImage } from "../../support/images/build.ts";
import { PEERS } from "../../support/package/installed.ts";
import { scratchFolder } from "../../support/workshop.ts";

const PAGE = readFileSync(join(PROJECT, "docs/guides/operating-application.md"), "utf8");
const PASSWORD = "a $ecret 'pass' word";

describe("a project from the template, on two bare hosts", function () {
  this.timeout(1_800_000);
  const unusedBlocks = new Set(
    [...PAGE.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, text = ""]) => text),
  );
  let hosts: BareHosts;
  let first: Colleague;
  let second: Colleague;
  let production: string;
  let staging: string;
  let npmSettings: Record<string, string>;

  /** Returns the page's block of commands that contains `text`. */
  function block(text: string): string {
    const found = [...unusedBlocks].find((each) => each.includes(text)) ?? assert.fail(text);
    unusedBlocks.delete(found);
    return found;
  }
  const inShop = (commands: string, user = first) =>
    user.runs(`mkdir -p ~/shop; cd ~/shop; PATH=$PATH:~/bin\n${commands}`, npmSettings);
  const page = async (url: string) =>
    (await fetch(`${url}healthz`, { headers: { connection: "close" } })).text();
  const onBoth = (script: string) =>
    Promise.all(["h1", "h2"].map((host) => hosts.on(host, script)));
  const swarmStates = () =>
    onBoth("docker info --format {{.Swarm.LocalNodeState}} || echo inactive");

  before(async () => {
    hosts = await makeBareHosts("testing");
    const team = makeTeam();
    first = await makeUser("first", team, hosts);
    second = await makeUser("second", team, hosts);
    const { path: tarball } = await buildPackage(join(scratchFolder(), "dockernet"));
    npmSettings = {
      npm_config_registry: await run("npm", ["config", "get", "registry"]),
      NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? "",
      PULUMI_SKIP_UPDATE_CHECK: "true",
    };
    for (const user of [first, second]) {
      await user.runs("mkdir ~/bin");
      copyFileSync(await composeProgram(), join(user.home, "bin/docker-compose"));
      copyFileSync(tarball, join(user.home, "dockernet.tgz"));
    }
    writeFiles(first.home, {
      ".gitconfig": "[user]\nname = test\nemail = test@localhost\n",
      ".ssh/config": hosts.settings
        .map(({ address }, index) => `Host node${index + 1}\nHostName ${address}\nUser admin\n`)
        .join(""),
      ".ssh/known_hosts": hosts.settings
        .map(({ address, hostKey }) => `${address} ${hostKey}\n`)
        .join(""),
    });
    production = `http://${hosts.settings[0]?.address}:80/`;
    staging = production.replace(":80/", ":8080/");
  });
  after(async () => {
    for (const user of [first, second]) user?.remove();
    await hosts?.remove();
  });

  it("deploys production, with the password only as a secret", async () => {
    const settings = hosts.settings.flatMap(({ address, hostKey }, index) => [
      `node${index + 1}Address=${address}`,
      `node${index + 1}HostKey=${hostKey}`,
    ]);
    const options = [...settings, "user=admin"].map((setting) => `--config ${quote(setting)}`);
    const { nginx } = hosts.registry.hostImages;
    const debian = hosts.registry.add("python", await buildTestImage("python"));
    const postgres = hosts.registry.add("postgres", await buildTestImage("postgres"));
    const printed = await inShop(`tar -xf ../dockernet.tgz -C ..
      pulumi new ../package/template-hosts --yes --name shop --stack production ${options.join(" ")}
      npm install ../dockernet.tgz ${PEERS.join(" ")}
      printf '%s\\n' NGINX_IMAGE=${nginx} DEBIAN_IMAGE=${debian} POSTGRES_IMAGE=${postgres} >.env
      pulumi config set --secret dbPassword ${quote(PASSWORD)}
      echo node_modules >.gitignore; git init --quiet; git add .; git commit --quiet --message Start
      pulumi up --yes; pulumi stack export`);
    assert.ok(!printed.includes("$ecret"));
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
      SSH_KEY=$(cat ~/.ssh/id_ed25519)\n${block("ssh-agent")}`,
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
    assert.match(printed, /kept on node2: the volume shop-staging_data/);
    await inShop("pulumi preview --refresh --expect-no-changes");
  });

  it("runs the other commands of the page", async () => {
    assert.match(await inShop(block("docker logs")), /gunicorn.*Python 3/s);
    assert.match(await inShop(`echo 'id; exit' | ${block("ssh -tt")}`), /nobody/);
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

  it("keeps the swarm when the stack that has made it goes, and ends the swarm with the last stack", async () => {
    await inShop("pulumi up --stack staging --yes --skip-preview; pulumi destroy --yes");
    assert.deepEqual([await visit(staging), await swarmStates()], [2, ["active", "active"]]);
    await inShop(
      "pulumi preview --stack staging --expect-no-changes; pulumi destroy --stack staging --yes",
    );
    assert.deepEqual(await swarmStates(), ["inactive", "inactive"]);
  });
});

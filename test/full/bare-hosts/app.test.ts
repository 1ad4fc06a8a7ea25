import assert from "node:assert/strict";
import { copyFileSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import { nodeId } from "../../../components/internal/util/nodeId.ts";
import type { Model } from "../../../lab/teach/picture/model.ts";
import { CHECKOUT_COMPOSE, PROJECT } from "../../../toolchain/environment.ts";
import { naming } from "../../support/assertions.ts";
import { composeProgram, writeFiles } from "../../support/compose/projects.ts";
import {
  makeUser,
  readmeSettings,
  rebootAndVerify,
  visit,
} from "../../support/hosts/application.ts";
import { type BareHosts, makeBareHosts } from "../../support/hosts/bareHosts.ts";
import { type Colleague, makeTeam } from "../../support/hosts/colleague.ts";
import { expectNoStrayOverlayPackets } from "../../support/hosts/overlayPool.ts";
import { uniqueName } from "../../support/workshop.ts";

const SHOP = join(PROJECT, "examples", "shop");
const COPIES = "/var/lib/dockernet/compose/shop/files";
const EXPECT = [
  { from: "web", reaches: "db:6379" },
  { from: "proxy", blocked: "db:6379" },
  { http: "proxy:80", text: "Hello" },
];

describe("the app lab on two bare hosts, run by two users who have no local Docker", function () {
  this.timeout(1_800_000);
  expectNoStrayOverlayPackets();
  const name = uniqueName("app");
  const previewsNothing = `npx pulumi preview -s ${name} --expect-no-changes --config dockernet:probes=strict`;
  let hosts: BareHosts;
  let first: Colleague;
  let second: Colleague;
  let url: string;

  const shopOf = (user: Colleague) => join(user.home, "shop");
  const settings = (app: object = {}) => ({
    labs: ["swarm", "app"],
    app: {
      files: ["../shop/compose.yaml"],
      host: "node1",
      placement: { db: "node2" },
      expect: EXPECT,
      ...app,
    },
    publishAddress: "0.0.0.0",
    hostImages: hosts.registry.hostImages,
    hosts: readmeSettings(hosts).hosts,
  });
  const idsOn = async (host: string) =>
    (await hosts.on(host, "docker ps --filter name=shop- --format '{{.Names}}={{.ID}}'")).split(
      "\n",
    );
  const ids = async () => [...(await idsOn("h1")), ...(await idsOn("h2"))];

  /** Runs `pulumi up` as the user, and returns the names of the new or recreated containers. */
  async function replacedBy(user: Colleague): Promise<string[]> {
    const before = await ids();
    await user.runs(`npx pulumi up -s ${name} --yes --skip-preview`);
    return (await ids())
      .filter((each) => !before.includes(each))
      .map((each) => each.replace(/=.*/, ""));
  }

  /**
   * Writes a copy of examples/shop next to the user's clone. The copy also builds the web image
   * from a Dockerfile and mounts a writable folder.
   */
  function giveShop(user: Colleague): void {
    const model = parse(readFileSync(join(SHOP, "compose.yaml"), "utf8"));
    const { nginx, redis, web } = hosts.registry.hostImages;
    Object.assign(model.services.web, {
      build: { context: "web", args: { BASE: web } },
      env_file: "web.env",
    });
    model.services.proxy.volumes.push("./uploads:/uploads");
    writeFiles(shopOf(user), {
      "compose.yaml": model,
      ".env": `NGINX_IMAGE=${nginx}\nREDIS_IMAGE=${redis}\n`,
      "nginx.conf": readFileSync(join(SHOP, "nginx.conf")),
      "uploads/notes": "first\n",
      "web.env": "GREETING=one\n",
      "web/Dockerfile": "ARG BASE\nFROM $BASE\nCOPY version /version\n",
      "web/version": "1\n",
    });
  }

  before(async () => {
    hosts = await makeBareHosts("trixie");
    const team = makeTeam();
    first = await makeUser("first", team, hosts);
    second = await makeUser("second", team, hosts);
    for (const user of [first, second]) {
      giveShop(user);
      const program = CHECKOUT_COMPOSE.replace(PROJECT, user.clone);
      await user.runs(`mkdir -p '${dirname(program)}'`);
      copyFileSync(await composeProgram(), program);
    }
    url = `http://${hosts.settings[0]?.address}:8088/`;
  });
  after(async () => {
    for (const user of [first, second]) user?.remove();
    await hosts?.remove();
  });

  it("deploys the shop with `npm start`, and the printed URL counts visits", async () => {
    first.settle(name, settings());
    const printed = await first.runs(`npm start -- ${name}`);
    assert.match(printed, /node1.*Docker is not installed yet/);
    assert.equal(/^app-proxy +(\S+)$/m.exec(printed)?.[1], url);
    assert.deepEqual([await visit(url), await visit(url)], [1, 2]);
    assert.equal(await hosts.on("h2", "docker volume ls --quiet"), "shop_hits");
  });

  it("creates the back network as an internal overlay, so the proxy can neither route to nor resolve the database", async () => {
    const format = "{{.Driver}} {{.Internal}}";
    assert.equal(
      await hosts.on(
        "h1",
        `docker network inspect --format '${format}' shop_front shop_back-overlay`,
      ),
      "bridge false\noverlay true",
    );
    const db = await hosts.on(
      "h2",
      "docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' shop-db-1",
    );
    const route = (from: string) =>
      hosts.on(
        "h1",
        `nsenter --net --target $(docker inspect -f '{{.State.Pid}}' ${from}) ip route`,
      );
    const subnet = db.replace(/\d+$/, "0/24");
    assert.deepEqual(
      [
        (await route("shop-web-1")).includes(subnet),
        (await route("shop-proxy-1")).includes(subnet),
      ],
      [true, false],
    );
    await assert.rejects(hosts.on("h1", "docker exec shop-proxy-1 getent hosts db"));
  });

  it("fails `lab verify` and draws an undeclared link when the proxy is connected to the back network by hand", async () => {
    await hosts.on("h1", "docker network connect shop_back-overlay shop-proxy-1");
    const { code, printed } = await first.tries(`npx lab verify ${name} --only 12.3 12.4 --json`);
    const drawn = await first.tries(
      `npx lab graph ${name} --live --lab app --format json 2>/dev/null`,
    );
    await hosts.on("h1", "docker network disconnect shop_back-overlay shop-proxy-1");
    assert.equal(code, 1);
    naming("shop-proxy-1 reaches shop-db-1", "shop_back-overlay")({ message: printed });
    const undeclared = (JSON.parse(drawn.printed) as Model).links.filter(
      ({ state }) => state === "undeclared",
    );
    assert.deepEqual(
      undeclared.map(({ from, to }) => [from, to]),
      [
        [
          nodeId("container", "shop-proxy-1", "node1"),
          nodeId("network", "shop_back-overlay", "node1"),
        ],
      ],
    );
    await first.runs(`npx lab verify ${name} --only app`);
  });

  it("replaces only the web containers when their env file changes, and keeps the visit count", async () => {
    writeFiles(shopOf(first), { "web.env": "GREETING=two\n" });
    assert.deepEqual((await replacedBy(first)).sort(), ["shop-web-1", "shop-web-2"]);
    assert.equal(await visit(url), 3);
  });

  it("keeps the visit count when both hosts reboot", async () => {
    await rebootAndVerify(hosts, first, name);
    assert.equal(await visit(url), 4);
  });

  it("previews no changes for a second user who has the same files", async () => {
    second.pull(first, name);
    writeFiles(shopOf(second), { "web.env": "GREETING=two\n" });
    await second.runs(`npm run setup -- ${name}\n${previewsNothing}`);
  });

  it("applies the second user's edits to a mounted file and the build context, and keeps a file that was modified on the host", async () => {
    await hosts.on("h1", "docker exec shop-proxy-1 sh -c 'echo row >>/uploads/notes'");
    const config = readFileSync(join(SHOP, "nginx.conf"), "utf8").replace(
      "listen 80;",
      "listen 80; add_header Shop changed;",
    );
    writeFiles(shopOf(second), { "nginx.conf": config, "web/version": "2\n" });
    assert.deepEqual((await replacedBy(second)).sort(), [
      "shop-proxy-1",
      "shop-web-1",
      "shop-web-2",
    ]);
    assert.equal((await fetch(`${url}healthz`)).headers.get("shop"), "changed");
    assert.equal(
      await hosts.on(
        "h1",
        "docker exec shop-web-1 cat /version; docker exec shop-proxy-1 cat /uploads/notes",
      ),
      "2\nfirst\nrow",
    );
    assert.equal(await visit(url), 5);
  });

  it("reports nothing unexpected in `lab inspect`, `sweep` and `graph`, and accepts service names in `lab explain`", async () => {
    const printed = await second.runs(
      ["inspect", "sweep", "graph --live --format mermaid"]
        .map((verb) => `npx lab ${verb} ${name}`)
        .join("\n"),
    );
    assert.doesNotMatch(printed, /no answer|unexpected|undeclared|not in the state/i);
    assert.match(
      await second.runs(`npx lab explain ${name} web db:6379`),
      /shop_back-overlay@node2 vxlan0/,
    );
  });

  it("refuses to move the database to another host, and names its volume and its host", async () => {
    second.settle(name, settings({ placement: {} }));
    const { code, printed } = await second.tries(`npx pulumi up -s ${name} --yes --skip-preview`);
    assert.notEqual(code, 0);
    naming("on node2", "shop_hits", "shop-db-1")({ message: printed });
  });

  it("turns the front network into an overlay when the web service moves to the other host", async () => {
    second.settle(name, settings({ placement: { db: "node2", web: "node2" } }));
    await second.runs(`npm start -- ${name}`);
    assert.equal(await visit(url), 6);
    assert.equal(
      await hosts.on("h1", "docker network ls --filter name=shop_ --format '{{.Name}}'"),
      "shop_front-overlay",
    );
    await second.runs(previewsNothing);
  });

  it("keeps the database's volume and the file that was modified on the host after a destroy", async () => {
    const printed = await second.runs(`npx pulumi destroy -s ${name} --yes --skip-preview 2>&1`);
    const lastLines = printed.trim().split("\n").slice(-2).sort();
    assert.match(lastLines.join("\n"), /node1: .*files\/uploads.*\n.*node2: .*shop_hits/);
    assert.equal(await hosts.on("h1", `cd ${COPIES}; find . -type f`), "./uploads/notes");
    assert.notEqual(await hosts.on("h2", "find /var/lib/docker/volumes/shop_hits -type f"), "");
  });
});

import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { naming } from "../../support/assertions.ts";
import { type Deployment, makeDeployment } from "../../support/compose/deployment.ts";
import { bringImages } from "../../support/images/bring.ts";

const sh = (script: string) => run("sh", ["-euc", script]);

describe("the argument expect of a ComposeProject on one engine", function () {
  this.timeout(300_000);
  const EXPECT = [
    { http: "proxy:80", text: "ok (1)" },
    { from: "web", reaches: "db:80" },
    { from: "proxy", blocked: "db:80" },
  ];
  let shop: Deployment;
  let image: string;

  function write(db: object = {}) {
    const command = ["sh", "-c", "echo 'ok (1)' >/index.html; exec httpd -f -vv"];
    const server = { image, init: true, command };
    const services = {
      proxy: { ...server, ports: ["80"], networks: ["front"] },
      web: { ...server, scale: 2, networks: ["front", "back"] },
      db: { ...server, networks: ["back"], ...db },
    };
    shop.write({ services, networks: { front: {}, back: {} } });
  }
  const requests = async () =>
    Number(await sh(`docker logs ${shop.name}-proxy-1 2>&1 | grep -c url:`));
  const probesIn = ({ message }: { message: string }) =>
    [...new Set(message.match(/(?<=shop-)\w+(?=-\S+-probe +(creat|updat))/g))].sort();

  before(async () => {
    [image = ""] = await bringImages(["tiny"]);
    shop = await makeDeployment(sh);
    shop.args = { expect: EXPECT };
  });
  after(async () => {
    await shop.remove();
    assert.equal(await sh("docker images --quiet 'dockernet-probe-*'"), "");
  });

  it("waits for a late listener; then each up requests the page and changes nothing, and a preview sends nothing", async () => {
    write({ command: ["sh", "-c", "sleep 8; exec httpd -f"] });
    assert.deepEqual(probesIn(await shop.preview()), ["proxy", "web"]);
    await shop.up();
    await shop.unchanged();
    assert.equal(await requests(), 1);
    await shop.up({ expectNoChanges: true });
    assert.equal(await requests(), 2);
  });

  it("fails every up for a network that was connected by hand, and probes only that end again", async () => {
    await sh(`docker network connect ${shop.name}_back ${shop.name}-proxy-1`);
    assert.deepEqual(probesIn(await shop.preview()), ["proxy"]);
    for (const _ of [1, 2])
      naming(
        `${shop.name}_back`,
        `explain ${shop.name}-proxy-1 ${shop.name}-db-1:80`,
      )(await shop.failure());
    await sh(`docker network disconnect ${shop.name}_back ${shop.name}-proxy-1`);
    assert.deepEqual(probesIn(await shop.up()), ["proxy"]);
  });

  it("fails for a published port and for a listener on the loopback, and takes the revert", async () => {
    write({ ports: ["0.0.0.0::80"] });
    naming("expect[2]", "published port")(await shop.failure());
    write({ command: ["httpd", "-f", "-p", "127.0.0.1:80"] });
    naming("expect[1]", "0.0.0.0")(await shop.failure());
    write();
    await shop.up();
    await shop.unchanged();
  });

  it("goes on without a replica of the target, and fails for a probe image until that image exists", async () => {
    write({ scale: 0 });
    naming("warning", "db")(await shop.up());
    write();
    shop.args = { expect: EXPECT, probeImage: "missing" };
    naming("missing", "probeImage")(await shop.failure());
    shop.args = { expect: EXPECT, probeImage: image };
    await shop.up();
  });

  it("probes an address from the sender, and for blocked also from the host", async () => {
    const address = await sh(
      `docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${shop.name}-db-1`,
    );
    const expect = [
      { from: "web", reaches: `${address}:80` },
      { from: "proxy", blocked: `${address}:80` },
      { from: "proxy", blocked: `${address}:81` },
    ];
    shop.args = { expect };
    assert.deepEqual(
      [...new Set((await shop.failure()).message.match(/expect\[\d\]/g))],
      ["expect[2]"],
    );
  });

  it("fails for a removed service to which a connection is open, until its container is stopped", async () => {
    shop.args = { expect: EXPECT.slice(0, 1) };
    write({ command: ["nc", "-ll", "-p", "80", "-e", "cat"] });
    await shop.up();
    await sh(`docker exec --detach ${shop.name}-web-1 sh -c 'sleep 1d | nc db 80'`);
    write({ profiles: ["unused"] });
    const { message } = await shop.failure();
    naming("web", "db:80")({ message });
    assert.match(await shop.runs("db"), /running/);
    await sh(/docker stop .*/.exec(message)?.[0] ?? assert.fail(message));
    assert.doesNotMatch((await shop.up()).message, /warning/);
    assert.equal(await shop.runs("db"), "");
  });

  it("removes an unused service at once, and warns once for a service without replicas", async () => {
    for (const [db, warns] of [
      [{ profiles: ["unused"] }, false],
      [{ scale: 0 }, true],
    ] as const) {
      write();
      await shop.up();
      write(db);
      assert.equal(/warning: expect: .* db\b/.test((await shop.up()).message), warns);
    }
    assert.doesNotMatch((await shop.up()).message, /warning/);
    write();
  });

  it("fails an otherwise unchanged up for a wrong page, but no preview, refresh or destroy", async () => {
    shop.args = { expect: EXPECT };
    await shop.exec("proxy", "echo sorry >/index.html");
    naming("expect[0]", "sorry")(await shop.failure());
    await shop.preview();
    await shop.stack.refresh({ runProgram: true });
    await shop.stack.destroy({ runProgram: true });
  });
});

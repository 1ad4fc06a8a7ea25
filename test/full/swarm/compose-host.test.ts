import assert from "node:assert/strict";
import { chmodSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { naming } from "../../support/assertions.ts";
import { itBuildsTheRightImages } from "../../support/compose/builds.ts";
import { type Deployment, makeDeployment } from "../../support/compose/deployment.ts";
import { composeProgram, writeFiles } from "../../support/compose/projects.ts";
import { itPullsPrivateImages } from "../../support/compose/pulls.ts";
import { itReleasesInTurn } from "../../support/compose/releases.ts";
import { released } from "../../support/container/rig.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { containerOf, on } from "../../support/environment/onNode.ts";
import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { buildTestImage } from "../../support/images/build.ts";
import { hostOf } from "../../support/stacks/serviceStack.ts";

describe("a Compose project on a RemoteEngine", function () {
  this.timeout(900_000);
  const image = "busybox-here:1";
  const sleeper = { image, init: true };
  let lab: Environment;
  let shop: Deployment;
  const sh = (script: string) => on(lab, 2, script);
  const receive = (name: string) =>
    run("sh", ["-c", `docker save ${name} | docker exec -i ${containerOf(lab, 2)} docker load`]);

  beforeEach(async () => {
    lab = await sharedEnvironment();
    shop = await makeDeployment(
      sh,
      hostOf((await lab.outputs()).hosts["docker-node2"] ?? assert.fail()),
    );
    await sh(
      `docker export test13 | docker import --change 'CMD ["/bin/sleep", "9999"]' - ${image}`,
    );
  });
  afterEach(async () => {
    await shop.remove();
    await sh(`rm -rf /srv/shop; docker image rm ${image}`);
  });

  it("moves a PostgreSQL database in from /srv/shop with its rows, by following the previews", async () => {
    const postgres = await buildTestImage("postgres");
    const node = containerOf(lab, 2);
    await receive(postgres);
    const model = {
      name: shop.name,
      services: { db: { image: postgres, volumes: ["./data:/var/lib/postgresql/data"] } },
    };
    const sql = (statement: string) => shop.exec("db", `psql -Atc "${statement}"`);
    shop.write(model);
    await run("docker", ["cp", shop.folder, `${node}:/srv/shop`]);
    await run("docker", [
      "cp",
      "--follow-link",
      await composeProgram(),
      `${node}:/srv/shop/compose`,
    ]);
    await sh(
      `cd /srv/shop; install -d -o $(docker run --rm ${postgres} id -u) data; ./compose up --wait`,
    );
    await sql("create table orders as select generate_series(1, 1000)");

    shop.write(model, { "data/local-trial": Buffer.alloc(3 * 2 ** 20) });
    naming('"data"', "hostData")(await shop.failure("preview"));
    shop.args = { hostData: ["data"] };
    naming("hostFolder", '"/srv/shop"', "down")(await shop.failure("preview"));
    shop.args = { hostData: ["data"], hostFolder: "/srv/shop" };
    assert.doesNotMatch((await shop.failure("preview")).message, /hostFolder|starts empty/);
    await sh("cd /srv/shop; ./compose down");
    await shop.up();
    assert.equal(await sql("select count(*) from orders"), "1000");

    shop.clone();
    shop.write(model);
    await shop.unchanged();
    shop.args = {};
    naming("/srv/shop/data", "hostFolder")(await shop.failure());
    await shop.stack.destroy();

    // Without hostFolder, the image's user gets a new folder, whose database survives a destroy.
    naming(`/var/lib/dockernet/compose/${shop.name}/files/data`)(await shop.up());
    await sql("create table orders as select 1");
    await shop.stack.destroy();
    await shop.up();
    assert.equal(await sql("select count(*) from orders"), "1");
    await shop.stack.destroy();
    shop.args = { hostFolder: "/srv/shop" };
    await shop.up();
    assert.equal(await sql("select count(*) from orders"), "1000");
    await shop.stack.destroy();
    await sh(`docker image rm ${postgres}`);
  });

  it("lets user 1000 write, hides a private file, and keeps an upload that a fresh clone lacks", async () => {
    const model = {
      services: {
        web: { ...sleeper, user: "1000", volumes: ["./uploads:/uploads", "./conf:/conf:ro"] },
      },
    };
    shop.args = { hostFolder: "/srv/shop" };
    shop.write(model, { "uploads/ignored": "upload", "conf/key": "private" });
    mkdirSync(join(shop.folder, "uploads/thumbs"));
    chmodSync(join(shop.folder, "conf/key"), 0o600);
    naming("conf/key", "uploads/ignored")(await shop.preview());
    await shop.up();
    assert.equal(
      await shop.exec("web", "cd /uploads; touch new ignored thumbs/new; cat /conf/key"),
      "private",
    );
    await assert.rejects(sh("runuser -u nobody cat /srv/shop/conf/key"), /Permission denied/);

    shop.clone();
    shop.write(model);
    naming("remove", "conf/key", "uploads/ignored", ":ro")(await shop.preview());
    await shop.up();
    assert.equal(await shop.exec("web", "ls /conf; cat /uploads/ignored"), "upload");
    await shop.unchanged();
  });

  it("deploys to the host although DOCKER_CONTEXT names the workstation's engine", async () => {
    const engine = process.env.DOCKER_HOST ?? "unix:///var/run/docker.sock";
    await run("docker", ["context", "create", shop.name, "--docker", `host=${engine}`]);
    try {
      shop.stack.workspace.envVars.DOCKER_CONTEXT = shop.name;
      shop.write({ services: { web: sleeper } });
      await shop.up();
      assert.match(await shop.runs(), / running /);
    } finally {
      delete shop.stack.workspace.envVars.DOCKER_CONTEXT;
      await run("docker", ["context", "rm", shop.name]);
    }
    await shop.unchanged();
  });

  it("upgrades from 1.1.0 in another clone, and replaces only the services whose image was wrong", async () => {
    const { components } = shop;
    const dockerfile = (word: string) => `FROM ${image}\nCOPY . /app\nRUN echo ${word} >/word\n`;
    const services = {
      "right-web": {
        ...sleeper,
        user: "1000",
        volumes: ["./uploads:/uploads", "../shared:/shared", "./conf:/conf:ro"],
      },
      "right-built": { build: { context: "api", dockerfile: "Right" }, init: true },
      shadowed: { build: "api", init: true },
      leaking: { build: { context: "api", dockerfile: "Leaking" }, init: true },
    };
    const files = {
      "uploads/seed": "",
      conf: "one",
      "api/.env": "",
      "api/Dockerfile": dockerfile("api"),
      "api/Right": dockerfile("right"),
      "api/Leaking": dockerfile("leaking"),
      "api/Leaking.dockerignore": ".env\n",
    };
    const built = async () => [
      await shop.exec("shadowed", "cat /word"),
      await shop.exec("leaking", "find /app -name .env"),
    ];
    writeFiles(shop.programFolder, { Dockerfile: dockerfile("wrong") });
    shop.components = await released("dbe16987");
    shop.write({ services }, files);
    await shop.up();
    assert.deepEqual(await built(), ["wrong", "/app/.env"]);
    const before = await shop.runs("right");

    shop.components = components;
    shop.clone();
    shop.write({ services }, files);
    assert.doesNotMatch((await shop.preview()).message, /right.* replace/);
    await shop.up();
    assert.equal(await shop.runs("right"), before);
    assert.deepEqual(await built(), ["api", ""]);
    await shop.exec("right-web", "touch /uploads/new /uploads/seed");
    await shop.unchanged();
  });

  itBuildsTheRightImages(() => shop, image);
  itReleasesInTurn(() => shop, image, sh);
  itPullsPrivateImages(() => shop, image, { sh, receive });
});

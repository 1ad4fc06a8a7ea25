import assert from "node:assert/strict";
import { secret } from "@pulumi/pulumi";
import { run } from "../../../components/internal/util/run.ts";
import { naming } from "../../support/assertions.ts";
import { type Deployment, makeDeployment } from "../../support/compose/deployment.ts";
import { type LifeCase, lifeCases } from "../../support/compose/lives.ts";
import { compose, writeProject } from "../../support/compose/projects.ts";
import { released } from "../../support/container/rig.ts";
import { bringImages } from "../../support/images/bring.ts";
import { uniqueName } from "../../support/workshop.ts";

const sh = (script: string) => run("sh", ["-euc", script]);

/** Deploys a case with `up`, and returns what the last deploy has done. */
async function play(
  { services, meanwhile, edit, untouched, stops }: LifeCase,
  project: string,
  up: (services: object) => Promise<string>,
) {
  if (meanwhile || edit) await up(services);
  if (meanwhile) await sh(`P=${project}; ${meanwhile}`);
  const startOfUntouched = async () =>
    untouched && sh(`docker inspect --format {{.State.StartedAt}} ${project}-${untouched}-1`);
  const before = await startOfUntouched();
  const since = Date.now() / 1000;
  const { result, message } = await up({ ...services, ...edit }).then(
    (printed) => ({ result: "serves", message: printed }),
    (error: Error) => ({ result: "fails", message: error.message }),
  );
  assert.equal(await startOfUntouched(), before, message);
  const own = `--filter label=com.docker.compose.project=${project}`;
  if (stops) {
    const stopped = await sh(`docker events --since ${since} --until 0s ${own} --filter event=die \
      --format '{{index .Actor.Attributes "com.docker.compose.service"}}'`);
    assert.deepEqual(stopped.split("\n"), stops, message);
  }
  const running = await sh(
    `docker ps ${own} --format '{{.Label "com.docker.compose.service"}}' | sort`,
  );
  return { result, message, running };
}

describe("the life of a service, under Compose and under ComposeProject", function () {
  this.timeout(600_000);
  const image = `${uniqueName("busybox")}:1`;
  const sleeper = { image, init: true };
  let shop: Deployment;

  before(async () => sh(`docker tag ${await bringImages(["tiny"])} ${image}`));
  after(() => sh(`docker image rm ${image}`));
  beforeEach(async () => {
    shop = await makeDeployment(sh);
  });
  afterEach(() => shop.remove());

  /** The project's name keeps the build out of the engine's cache. */
  const filesOf = ({ build }: LifeCase, project: string) => ({
    "web/Dockerfile": `FROM ${image}\nRUN : ${project}; ${build}\n`,
  });

  async function destroyWithAnonymousVolume() {
    const { stdout } = await shop.stack.destroy();
    await sh(`docker volume rm ${/kept: .* (\w{64})/.exec(stdout)?.[1]}`);
  }

  async function playWithCompose(each: LifeCase) {
    const project = uniqueName("test");
    let file = "";
    try {
      return await play(each, project, (services) => {
        file = writeProject({ services }, filesOf(each, project), project);
        return compose(file, "up", "--wait");
      });
    } finally {
      await compose(file, "down", "--rmi", "local");
    }
  }

  for (const [what, each] of Object.entries(lifeCases(image))) {
    it(`${what}: Compose ${each.compose}, and the project ${each.ours ?? each.compose}`, async () => {
      const theirs = await playWithCompose(each);
      assert.equal(theirs.result, each.compose, theirs.message);
      shop.args = { healthTimeoutSec: each.healthTimeoutSec };
      const ours = await play(each, shop.name, async (services) => {
        shop.write({ services }, filesOf(each, shop.name));
        return (await shop.up()).message;
      });
      assert.equal(ours.result, each.ours ?? each.compose, ours.message);
      assert.equal(ours.running, theirs.running, ours.message);
      naming(...(each.named ?? []))(ours);
    });
  }

  it("fails every up of a server that exits with 0, until its program stays in the foreground", async () => {
    const write = (command: string) =>
      shop.write({ services: { web: { ...sleeper, command, ports: ["80"] } } });
    write("httpd");
    for (const failure of [await shop.failure(), await shop.failure()]) naming("code 0")(failure);
    write("httpd -f");
    await shop.up();
    shop.args = { healthTimeoutSec: 300 };
    await shop.unchanged();
  });

  it("brings back a dependent with restart: true, and its anonymous volume, after a broken database", async () => {
    const depends_on = { db: { condition: "service_healthy", restart: true } };
    const web = { ...sleeper, depends_on, volumes: ["/data"] };
    const db = { ...sleeper, healthcheck: { test: "true", interval: "1s" } };
    shop.write({ services: { db, web } });
    await shop.up();
    await shop.exec("web", "echo row >/data/rows");
    shop.write({ services: { db: { ...db, command: "false" }, web } });
    assert.match((await shop.preview()).message, /down.*: db, web$/m);
    await shop.failure();
    shop.write({ services: { db, web } });
    await shop.up();
    assert.equal(await shop.exec("web", "cat /data/rows"), "row");
    await shop.unchanged();
    await destroyWithAnonymousVolume();
  });

  it("replaces neither a network nor a service after a failed pull with --continue-on-error", async () => {
    shop.write({ services: { db: sleeper } });
    await shop.up();
    const before = await shop.runs();
    const services = { db: sleeper, web: { image: "127.0.0.1:1/absent" } };
    shop.write({ services, networks: { default: { internal: true } } });
    assert.match((await shop.preview()).message, /warning: .*down.*: db$/m);
    await assert.rejects(shop.up({ continueOnError: true }));
    assert.equal(await shop.runs(), before);
  });

  it("lets an unhealthy service block neither another target nor an update without its database", async () => {
    const healthcheck = { test: "[ ! -e /sick ]", interval: "1s", retries: 1 };
    const web = { ...sleeper, healthcheck, depends_on: ["db"] };
    shop.args = { healthTimeoutSec: 8 };
    shop.write({ services: { web, db: sleeper } });
    await shop.up();
    await shop.exec("web", "touch /sick; sleep 3");
    naming("web-1")(await shop.failure());
    const db = { ...sleeper, environment: { VERSION: "2" } };
    shop.write({ services: { web, db, other: { image: "127.0.0.1:1/absent" } } });
    await shop.up({ target: ["**::shop-db-1", "**::shop-db-1-*"] });
    assert.equal(await shop.exec("db", "echo $VERSION"), "2");
    shop.write({ services: { web, db: { ...db, scale: 0 } } });
    await shop.up();
    assert.equal(await shop.runs("db"), "");
  });

  it("refuses log options that the engine rejects while the old container still runs", async () => {
    const services = (driver: string) => ({
      db: { ...sleeper, logging: { driver, options: { "max-file": "1" } } },
    });
    const theirs = await playWithCompose({ services: services("local"), compose: "fails" });
    assert.equal(theirs.result, "fails");
    shop.write({ services: services("json-file") });
    await shop.up();
    const before = await shop.runs();
    shop.write({ services: services("local") });
    naming("max-file", "json-file")(await shop.failure());
    assert.equal(await shop.runs(), before);
  });

  it("refuses a secret of 200 KB in the preview, and keeps the old container", async () => {
    shop.write({ services: { db: { ...sleeper, environment: { KEY: "$BLOB" } } } });
    shop.args = { variables: { BLOB: "small" } };
    await shop.up();
    const before = await shop.runs();
    shop.args = { variables: { BLOB: secret("a".repeat(200_000)) } };
    for (const verb of ["preview", "up"] as const)
      naming("services.db.environment", "128 KiB", "BLOB")(await shop.failure(verb));
    assert.equal(await shop.runs(), before);
  });

  it("keeps the servers, tasks and jobs of 1.2.0 as they are", async () => {
    const oneOff = { image, command: "true" };
    const completed = { condition: "service_completed_successfully" };
    const restarting = { condition: "service_started", restart: true };
    const depends_on = { job: completed, retried: completed, task: restarting, db: restarting };
    const services = {
      job: oneOff,
      retried: { ...oneOff, restart: "on-failure" },
      task: oneOff,
      db: { ...sleeper, volumes: ["/cache", "./data:/data"] },
      web: { ...sleeper, depends_on, ports: ["80"] },
    };
    shop.write({ services });
    const { components } = shop;
    shop.components = await released("e43d33a3");
    await shop.up();
    const before = await shop.runs();
    shop.components = components;
    await shop.up();
    assert.equal(await shop.runs(), before);
    await shop.unchanged();
    await destroyWithAnonymousVolume();
  });

  it("names an anonymous volume that a destroy keeps", async () => {
    shop.write({ services: { db: { ...sleeper, volumes: ["/it's data"] } } });
    await shop.up();
    await shop.unchanged();
    const volume = await sh(
      `docker inspect --format '{{(index .Mounts 0).Name}}' ${shop.name}-db-1`,
    );
    naming("kept:", volume, "/it's data")({ message: (await shop.stack.destroy()).stdout });
    await sh(`docker volume rm ${volume}`);
  });
});

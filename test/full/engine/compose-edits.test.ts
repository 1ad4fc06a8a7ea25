import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import fc from "fast-check";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { messageOf, naming } from "../../support/assertions.ts";
import { itBuildsTheRightImages } from "../../support/compose/builds.ts";
import { type Deployment, makeDeployment } from "../../support/compose/deployment.ts";
import {
  type App,
  dataOf,
  edit,
  firstApp,
  modelOf,
  playEdits,
  runningIn,
} from "../../support/compose/edits.ts";
import { itPullsPrivateImages } from "../../support/compose/pulls.ts";
import { itReleasesInTurn } from "../../support/compose/releases.ts";
import { released } from "../../support/container/rig.ts";
import { makeEnvironment } from "../../support/environment/environment.ts";
import { bringImages } from "../../support/images/bring.ts";
import { acceptOffer, offerIn } from "../../support/stacks/losses.ts";
import { uniqueName, workshop } from "../../support/workshop.ts";

const sh = (script: string) => run("sh", ["-euc", script]);

describe("later deploys of a Compose project on the local engine", function () {
  this.timeout(600_000);
  const image = `${uniqueName("busybox")}:1`;
  const sleeper = { image, init: true };
  const running = (script: string) => ({ ...sleeper, command: ["sh", "-c", script] });
  const afterMigration = { migration: { condition: "service_completed_successfully" } };
  let shop: Deployment;

  before(async () => sh(`docker tag ${await bringImages(["tiny"])} ${image}`));
  after(() => sh(`docker image rm ${image}`));
  beforeEach(async () => {
    shop = await makeDeployment(sh);
  });
  afterEach(() => shop.remove());

  for (const seed of [1, 2, 3]) {
    it(`runs all services with their data after each edit of seed ${seed}, or refuses with advice that works`, async () => {
      const { name, folder } = shop;
      const surroundings = { name, folder, subnet: workshop().subnet, common: sleeper };
      const rows = new Map<string, string>();
      const deploy = async (app: App): Promise<string | undefined> => {
        shop.write(modelOf(app, surroundings));
        const before = await shop.runs();
        const result = await shop.up().catch((error: Error) => error);
        if (result instanceof Error) {
          assert.equal(await shop.runs(), before, result.message);
          const { message } = await shop.failure("preview");
          // The volumes and folders stay on the engine, so the rows below survive an accepted loss.
          if (offerIn(message) === undefined) return message;
          await acceptOffer(shop.stack, message);
          return deploy(app);
        }
        const expected = runningIn(app).flatMap(([service, { scale }]) =>
          Array.from({ length: scale }, (_, index) => `/${name}-${service}-${index + 1} running`),
        );
        assert.deepEqual(((await shop.runs()).match(/^\S+ \w+/gm) ?? []).sort(), expected.sort());
        for (const [service, settings] of runningIn(app)) {
          const { port, target = "/data" } = settings;
          const store = dataOf(settings);
          if (port)
            assert.equal(await sh(`docker port ${name}-${service}-1 80`), `127.0.0.1:${port}`);
          if (!store) continue;
          rows.set(store, `${rows.get(store) ?? ""}${service},`);
          assert.equal(
            await shop.exec(service, `printf ${service}, >>${target}/rows; cat ${target}/rows`),
            rows.get(store),
          );
        }
        return undefined;
      };
      const edits = fc.sample(edit, { seed, numRuns: 4 });
      assert.ok((await playEdits(firstApp(randomInt(12_000, 19_000)), edits, deploy)) > 0);
      await shop.unchanged();
    });
  }

  it("names the owner to a second environment, in the doctor and in up, and runs both with projectName", async () => {
    shop.write({
      services: { db: { ...sleeper, volumes: ["data:/data"] } },
      volumes: { data: null },
    });
    await shop.up();
    const before = await shop.runs();
    const app = { files: [join(shop.folder, "compose.yaml")] };
    const staging = await makeEnvironment({ labs: ["app"], app });
    const problems = async () =>
      (await runDoctor(staging.name, staging.env)).filter(({ level }) => level === "problem");
    try {
      const [found = assert.fail()] = await problems();
      assert.equal(found.id, "app-taken");
      for (const message of [found.what, await messageOf(staging.stack.up())])
        naming(`compose/${shop.name}`, `${shop.name}-db-1`, "projectName")({ message });
      staging.settle({ labs: ["app"], app: { ...app, projectName: `${shop.name}-staging` } });
      await staging.stack.up();
      assert.deepEqual(await problems(), []);
    } finally {
      await staging.remove();
    }
    assert.equal(await shop.runs(), before);
  });

  it("mounts the anonymous volume of a returning service when the warning's advice is followed", async () => {
    const debug = { ...sleeper, profiles: ["debug"], volumes: ["/data"] };
    shop.write({ services: { web: sleeper, debug } });
    shop.args = { profiles: ["debug"] };
    await shop.up();
    await shop.exec("debug", "echo row >/data/rows");
    shop.args = {};
    const { message } = await shop.up();
    const [, mount, key = "", volume] =
      /add "(\S+)" to services\.debug\.volumes, and (\S+): .* name: "(\w+)"/.exec(message) ??
      assert.fail(message);
    shop.write({
      services: { debug: { ...sleeper, volumes: [mount] } },
      volumes: { [key]: { external: true, name: volume } },
    });
    await shop.up();
    assert.equal(await shop.exec("debug", "cat /data/rows"), "row");
    await shop.stack.destroy();
    await sh(`docker volume rm ${volume}`);
  });

  it("refuses a renamed volume until the data is copied, or the loss is accepted", async () => {
    const { name } = shop;
    const mount = (key: string) =>
      shop.write({
        services: { db: { ...sleeper, volumes: [`${key}:/data`] } },
        volumes: { [key]: null },
      });
    mount("data");
    await shop.up();
    await shop.exec("db", "echo row >/data/rows");
    const before = await shop.runs();
    mount("copy");
    naming(`${name}_data`, "discardData")(await shop.failure("preview"));
    await shop.failure();
    assert.equal(await shop.runs(), before);
    await sh(`docker stop ${name}-db-1
      docker run --rm -v ${name}_data:/from -v ${name}_copy:/to ${image} cp -a /from/. /to`);
    await shop.up();
    assert.equal(await shop.exec("db", "cat /data/rows"), "row");

    mount("empty");
    await acceptOffer(shop.stack, (await shop.failure()).message);
    await shop.up();
    assert.equal(await shop.exec("db", "ls /data"), "");
  });

  it("refuses a secret variable until its setting is encrypted", async () => {
    const value = "a-plain-password";
    shop.write({ services: { db: { ...sleeper, environment: ["PASSWORD"] } } });
    shop.args = { variables: { PASSWORD: pulumi.secret(value) } };
    await shop.stack.setConfig("password", { value });
    const refusal = await shop.failure("preview");
    naming("--secret compose:password")(refusal);
    assert.ok(!refusal.message.includes(value));
    await shop.stack.setConfig("password", { value, secret: true });
    await shop.up();
    assert.equal(await shop.exec("db", "echo $PASSWORD"), value);
  });

  it("refuses a second clone whose ./data is another folder, and keeps the data with hostFolder", async () => {
    const model = { services: { db: { ...sleeper, volumes: ["./data:/data"] } } };
    const hostFolder = shop.folder;
    shop.write(model);
    naming(`${hostFolder}/data`)(await shop.up());
    await shop.exec("db", "echo row >/data/rows");
    shop.clone();
    shop.write(model);
    naming("hostFolder", hostFolder)(await shop.failure("preview"));
    shop.args = { hostFolder };
    await shop.up();
    assert.equal(await shop.exec("db", "cat /data/rows"), "row");
  });

  it("keeps the containers of 1.5.0 that have a password in other keys, and hides a new password in all keys", async () => {
    const db = {
      ...running("sleep 9999 # $VALUE"),
      healthcheck: { test: "true $VALUE", interval: "1s" },
      labels: { auth: "$VALUE" },
      entrypoint: ["env", "A=$VALUE"],
      logging: { driver: "json-file", options: { tag: "$VALUE" } },
    };
    const services = { db, web: { ...sleeper, environment: { URL: "db://me:$VALUE@db" } } };
    const statePath = join(shop.programFolder, ".pulumi", "stacks", "compose", `${shop.name}.json`);
    shop.write({ services }, { ".env": "VALUE=first-password\n" });
    const { components } = shop;
    shop.components = await released("883979ca");
    await shop.up();
    const before = await shop.runs();
    shop.components = components;
    await shop.up();
    assert.equal(await shop.runs(), before);
    await shop.unchanged();
    await shop.unchanged(true);

    // Pulumi keeps the old form of an ignored input until the container is replaced.
    shop.write({ services: { ...services, db: { ...db, user: "0" } } });
    await shop.up();
    assert.doesNotMatch(readFileSync(statePath, "utf8"), /first-password/);

    shop.write({ services }, { ".env": "VALUE=second-password\n" });
    const preview = await shop.stack.preview({ diff: true });
    const update = await shop.stack.up({ diff: true });
    await shop.stack.refresh();
    for (const text of [preview.stdout, update.stdout, readFileSync(statePath, "utf8")])
      assert.doesNotMatch(text, /second-password/);
    assert.match(await shop.exec("db", "cat /proc/1/cmdline"), /second-password/);
    await shop.unchanged();
  });

  it("gives a read_only service its new secret file", async () => {
    const model = {
      services: { web: { ...sleeper, read_only: true, secrets: ["key"] } },
      secrets: { key: { file: "key" } },
    };
    for (const key of ["old", "new"]) {
      rmSync(join(shop.folder, "key"), { force: true });
      shop.write(model, { key });
      await shop.up();
      assert.equal(await shop.exec("web", "cat /run/secrets/key"), key);
    }
    await shop.unchanged();
  });

  it("starts stopped services and restarts their sidecar, but leaves finished tasks alone", async () => {
    const services = {
      migration: running("true"),
      "migration-seed": running("true"),
      web: { ...running("exec httpd -f"), depends_on: afterMigration },
      sidecar: { ...sleeper, network_mode: "service:web" },
      worker: running("trap 'exit 0' TERM; sleep 9999 & wait"),
    };
    shop.write({ services });
    await shop.up();
    const tasks = await shop.runs("migration");
    for (const refresh of [false, true]) {
      await sh(`docker stop ${shop.name}-web-1 ${shop.name}-worker-1`);
      const stopped = await shop.runs();
      const steps = new Set(
        (await shop.preview()).message.match(/\w+(?=-1-restart (create|update))/g),
      );
      assert.deepEqual([...steps].sort(), ["sidecar", "web", "worker"]);
      assert.equal(await shop.runs(), stopped);
      await shop.up({ refresh });
      assert.match(await shop.exec("sidecar", "netstat -ltn"), /:80 /);
      assert.match(await shop.runs("worker"), / running /);
      await shop.unchanged(refresh);
    }
    await shop.unchanged();
    assert.equal(await shop.runs("migration"), tasks);
  });

  it("takes a container that the engine could not start for its own, and replaces it", async () => {
    shop.write({ services: { web: { image, command: ["no-such-program"] } } });
    naming("no-such-program")(await shop.failure());
    shop.write({ services: { web: sleeper } });
    await shop.up();
    assert.match(await shop.runs(), / running /);
  });

  const PASSWORD = "correct-horse";
  const failingUntilFixed = (then: string) => ({
    ...running(
      `test -e /flags/fixed || { echo login $$PASSWORD refused $$DEBUG; exit 3; }; ${then}`,
    ),
    environment: { PASSWORD, DEBUG: "true" },
    volumes: ["./flags:/flags:ro"],
  });
  async function assertFailsMasked(): Promise<void> {
    const { message } = await shop.failure();
    naming("login [secret] refused true")({ message });
    assert.ok(!message.includes(PASSWORD), message);
  }

  it("fails every up while a crashed service cannot start, and masks its password", async () => {
    const model = { services: { web: failingUntilFixed("exec sleep 9999") } };
    shop.write(model, { "flags/fixed": "" });
    await shop.up();
    await sh(`rm ${shop.folder}/flags/fixed; docker kill ${shop.name}-web-1`);
    await assertFailsMasked();
    await assertFailsMasked();
    shop.write(model, { "flags/fixed": "" });
    await shop.up();
    assert.match(await shop.runs(), / running /);
    await shop.unchanged();
  });

  it("fails an update of db that keeps the unchanged web crashing, and warns if web recovers", async () => {
    const shared = { volumes: ["flags:/flags"] };
    const withDb = (script: string) => ({
      services: {
        db: {
          ...running(`${script}; sleep 4; touch /ready; exec sleep 9999`),
          ...shared,
          healthcheck: { test: "test -e /ready", interval: "500ms", retries: 60 },
        },
        web: {
          ...running("until [ -e /flags/broken ]; do sleep 0.1; done; sleep 2; exit 1"),
          ...shared,
          restart: "always",
          depends_on: { db: { condition: "service_healthy" } },
        },
      },
      volumes: { flags: {} },
    });
    shop.write(withDb("true"));
    await shop.up();
    shop.write(withDb("touch /flags/broken; sleep 1; rm /flags/broken"));
    assert.match((await shop.up()).message, /warning: .*-web-1 .*crashed/);
    shop.write(withDb("touch /flags/broken"));
    naming("shop-web-1")(await shop.failure());
  });

  it("runs a failed migration again at each up, until it has succeeded once", async () => {
    const model = {
      services: {
        migration: failingUntilFixed("true"),
        web: { ...sleeper, depends_on: afterMigration },
      },
    };
    shop.write(model);
    await assertFailsMasked();
    const firstRun = await shop.runs();
    await assertFailsMasked();
    assert.notEqual(await shop.runs(), firstRun);
    shop.write(model, { "flags/fixed": "" });
    assert.match((await shop.preview()).message, /shop-migration-1 replace/);
    await shop.up();
    assert.match(await shop.runs("web"), / running /);
    await shop.unchanged();
    await shop.unchanged(true);
  });

  it("waits while the engine retries a job, and fails once the job has used up its attempts", async () => {
    const migration = {
      ...running("echo run >>/data/runs; test $$(wc -l </data/runs) = 4"),
      restart: "on-failure:1",
      volumes: ["data:/data"],
    };
    const web = { ...sleeper, volumes: ["data:/data"], depends_on: afterMigration };
    shop.write({ services: { migration, web }, volumes: { data: null } });
    await shop.failure();
    assert.equal(await shop.runs("web"), "");
    await shop.up();
    await shop.unchanged();
    await shop.unchanged(true);
    assert.equal(await shop.exec("web", "wc -l </data/runs"), "4");
  });

  it("warns about failed dependencies that are not required, and tries them again at the next up", async () => {
    const healthcheck = { test: "true", interval: "1s" };
    const depends_on = {
      cache: { condition: "service_healthy", required: false },
      seed: { condition: "service_completed_successfully", required: false },
    };
    const services = {
      cache: { ...failingUntilFixed("exec sleep 9999"), healthcheck },
      seed: failingUntilFixed("true"),
      web: { ...sleeper, depends_on },
    };
    shop.write({ services });
    naming("required: false", "login [secret] refused")(await shop.up());
    const web = await shop.runs("web");
    assert.match(web, / running /);
    shop.write({ services }, { "flags/fixed": "" });
    assert.doesNotMatch((await shop.up()).message, /required: false/);
    assert.match(await shop.runs("cache"), / running /);
    assert.equal(await shop.runs("web"), web);
    await shop.unchanged();
  });

  it("applies each change of a key that the provider does not compare, and the key's removal", async () => {
    const format = "{{.HostConfig.MemorySwap}} {{range .Mounts}}{{.Propagation}}{{end}}";
    const STEPS = [
      [{ memswap_limit: "40m", volumes: ["./site:/site:private"] }, 40, "private"],
      [{ memswap_limit: "48m", volumes: ["./site:/site:private"] }, 48, "private"],
      [{ volumes: ["./site:/site"] }, 64, "rprivate"],
    ] as const;
    for (const [keys, swapMib, propagation] of STEPS) {
      shop.write(
        { services: { web: { ...sleeper, mem_limit: "32m", ...keys } } },
        { "site/a": "" },
      );
      await shop.up();
      const found = await sh(`docker inspect --format '${format}' ${shop.name}-web-1`);
      assert.equal(found, `${swapMib * 2 ** 20} ${propagation}`);
    }
  });

  it("refuses volumes_from until the volume of the lender's image has a name", async () => {
    const app = { build: { context: "app" }, init: true };
    const web = { ...sleeper, volumes_from: ["app"] };
    shop.write({ services: { app, web } }, { "app/Dockerfile": `FROM ${image}\nVOLUME /html\n` });
    naming("services.web.volumes_from", "/html")(await shop.failure());
    assert.equal(await shop.runs("web"), "");
    shop.write({
      services: { app: { ...app, volumes: ["html:/html"] }, web },
      volumes: { html: null },
    });
    // The lender has run meanwhile, and may have written to its anonymous volume.
    await shop.exec("app", "touch /html/early");
    await acceptOffer(shop.stack, (await shop.failure()).message);
    await shop.up();
    await shop.exec("app", "echo page >/html/index");
    assert.equal(await shop.exec("web", "cat /html/index"), "page");
  });

  it("keeps the current and the previous image with the guide's clean-up", async () => {
    const images = [];
    for (const version of [1, 2, 3]) {
      const files = { "web/Dockerfile": `FROM ${image}\nRUN echo ${shop.name} ${version}\n` };
      shop.write({ services: { web: { build: "web", init: true } } }, files);
      await shop.up();
      images.unshift(await sh(`docker inspect --format '{{.Image}}' ${shop.name}-web-1`));
    }
    const guide = readFileSync(join(PROJECT, "docs/guides/from-compose.md"), "utf8");
    const [cleanUp] = /^docker images .*/m.exec(guide) ?? assert.fail();
    await sh(cleanUp.replace("shop-web", `${shop.name}-web`));
    assert.equal(
      await sh(`docker images --quiet --no-trunc ${shop.name}-web`),
      images.slice(0, 2).join("\n"),
    );
    await shop.unchanged(true);
  });

  itBuildsTheRightImages(() => shop, image);
  it("warns when a service has left its address under a running dependent, unless the dependent restarts with it", async () => {
    const { subnet } = workshop();
    const deploy = (version: string, host: number, restart = false) => {
      const networks = { default: { ipv4_address: hostAddress(subnet, host) } };
      shop.write({
        services: {
          web: { ...sleeper, environment: { version }, networks },
          proxy: { ...sleeper, depends_on: { web: { condition: "service_started", restart } } },
        },
        networks: { default: { ipam: { config: [{ subnet }] } } },
      });
      return shop.up();
    };
    await deploy("one", 10);
    assert.doesNotMatch((await deploy("two", 10)).message, /warning/);
    const remedy = `docker restart ${shop.name}-proxy-1`;
    naming("warning", "services.web", hostAddress(subnet, 10), remedy)(await deploy("two", 11));
    assert.doesNotMatch((await deploy("two", 12, true)).message, /warning/);
  });

  itReleasesInTurn(() => shop, image, sh);
  itPullsPrivateImages(() => shop, image, { sh, receive: async () => {} });
});

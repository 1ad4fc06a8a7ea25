import assert from "node:assert/strict";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { NPX_PULUMI } from "../support/environment/begin.ts";
import { type Environment, failures, makeEnvironment } from "../support/environment/environment.ts";
import { linesOf, plainPulumi } from "../support/environment/plainPulumi.ts";
import { unchanged } from "../support/stacks/previews.ts";

const UNCHANGED = /^(same|refresh)$/;

describe("an environment with the ports and counter labs", function () {
  this.timeout(180_000);
  let lab: Environment;
  const named = (base: string) => `dockernet-${lab.name}-${base}`;
  const visits = async () => {
    const { urls } = (await lab.stack.outputs()) as unknown as {
      urls: { value: { counter: string } };
    };
    const page = await (await fetch(urls.value.counter)).text();
    return Number(/seen (\d+) times/.exec(page)?.[1]);
  };

  before(async () => {
    lab = await makeEnvironment({ labs: ["ports", "counter"] });
    await lab.stack.up();
  });
  after(() => lab.remove());

  it("passes its checks", async () => {
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 14);
  });

  it("labels every container, network and volume with the environment's name", async () => {
    const bases = [
      "counter-net",
      "flask-redis",
      "ports-net",
      "redis",
      "redis-hits",
      "web",
      "web-unpublished",
    ];
    assert.deepEqual(await lab.objects(), bases.map(named));
  });

  it("shows no change in a second preview, with and without a refresh", async () => {
    for (const options of [{}, { refresh: true }]) await unchanged(lab, options);
  });

  it("changes nothing in a second up, whose short output still lists the URLs when outputs are suppressed", async () => {
    const ids = () =>
      run("docker", [
        "ps",
        "--no-trunc",
        "--quiet",
        "--filter",
        `label=dockernet.stack=${lab.name}`,
      ]);
    const before = await ids();
    const printed = await plainPulumi(lab, ["up", "--yes", "--skip-preview"], {
      PULUMI_OPTION_SUPPRESS_OUTPUTS: "true",
    });
    assert.ok(linesOf(printed).length <= 25, printed);
    assert.deepEqual(
      new Set(printed.match(/http:\S+/g)),
      new Set(Object.values((await lab.outputs()).urls)),
    );
    const kinds = Object.keys((await lab.stack.info())?.resourceChanges ?? {});
    assert.ok(kinds.length > 0 && kinds.every((kind) => UNCHANGED.test(kind)), kinds.join());
    assert.equal(await ids(), before);
  });

  it("serves the counter in production mode: no debug console, no root user, no details in error pages", async () => {
    const { urls } = (await lab.stack.outputs()) as unknown as {
      urls: { value: { counter: string } };
    };
    assert.equal((await fetch(new URL("console", urls.value.counter))).status, 404);
    assert.notEqual(await run("docker", ["exec", named("flask-redis"), "id", "-u"]), "0");
    await run("docker", ["pause", named("redis")]);
    try {
      const broken = await fetch(urls.value.counter);
      assert.equal(broken.status, 500);
      assert.doesNotMatch(await broken.text(), /Traceback|Werkzeug|redis/i);
    } finally {
      await run("docker", ["unpause", named("redis")]);
    }
  });

  it("repairs removed and stopped containers with up --refresh, and keeps the hit count", async () => {
    const before = await visits();
    await run("docker", ["rm", "--force", named("redis"), named("web-unpublished")]);
    await run("docker", ["stop", named("flask-redis")]);
    await lab.stack.up({ refresh: true });
    assert.deepEqual(failures(await lab.verify()), []);
    assert.ok((await visits()) > before);
  });

  it("keeps the hit count and the redis container after all containers were stopped and their networks removed", async () => {
    const before = await visits();
    const redis = await run("docker", ["inspect", "--format", "{{.Id}}", named("redis")]);
    await run("docker", [
      "stop",
      "--time",
      "1",
      ...["redis", "flask-redis", "web", "web-unpublished"].map(named),
    ]);
    await run("docker", ["network", "rm", named("counter-net"), named("ports-net")]);
    await run("sh", [NPX_PULUMI, "up", "--yes", "--refresh", "--stack", lab.name], {
      cwd: PROJECT,
      env: lab.env,
    });
    assert.deepEqual(failures(await lab.verify()), []);
    assert.ok((await visits()) > before);
    assert.equal(await run("docker", ["inspect", "--format", "{{.Id}}", named("redis")]), redis);
  });
});

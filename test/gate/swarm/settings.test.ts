import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/lib/util/run.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import { settingsOf } from "../../../lab/operate/state/environments.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { type Environment, failures } from "../../support/environment/environment.ts";
import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("a running environment keeps its data", function () {
  this.timeout(400_000);
  let lab: Environment;
  let file: string;
  let settings: Buffer;
  let objects: string[];
  const problems = async () =>
    (await runDoctor(lab.name, lab.env))
      .filter(({ level }) => level === "problem")
      .map(({ id }) => id);

  beforeEach(async () => {
    lab = await sharedEnvironment();
    file = settingsOf(lab.name);
    settings = readFileSync(file);
    objects = await lab.objects();
    rmSync(file);
  });
  afterEach(async () => {
    rmSync(file, { force: true, recursive: true });
    writeFileSync(file, settings);
    assert.deepEqual(await lab.objects(), objects);
  });
  after(async () => assert.deepEqual(failures(await lab.verify()), []));

  const unreadable = {
    "a dangling link": () => symlinkSync(join(scratchFolder(), "gone.yaml"), file),
    "a link to itself": () => symlinkSync(file, file),
    "a folder": () => mkdirSync(file),
  };
  for (const [what, create] of Object.entries(unreadable)) {
    it(`if its settings file is ${what}`, async () => {
      create();
      assert.deepEqual(await problems(), ["settings"]);
      const start = run("npm", ["start", "--", lab.name], { cwd: PROJECT, env: lab.env });
      await assert.rejects(start, { code: 1, stderr: new RegExp(`Pulumi.${lab.name}.yaml`) });
    });
  }

  for (const [what, create] of Object.entries({
    missing: () => {},
    empty: () => writeFileSync(file, ""),
  })) {
    it(`if its settings file is ${what}, with a plain Pulumi CLI`, async () => {
      create();
      await assert.rejects(lab.stack.up(), /dockernet:labs.* swarm\b/);
      assert.deepEqual(await problems(), ["settings-lost"]);
    });
  }

  it("if the settings would downgrade the Docker of its nodes", async () => {
    lab.settle({ labs: ["swarm"], swarm: { debian: 12 } });
    await assert.rejects(lab.stack.up(), /swarm\.debian.* 26\.1 /);
    assert.deepEqual(await problems(), ["settings"]);
    lab.settle({ labs: ["swarm"], swarm: { debian: 13 } });
    assert.deepEqual(await problems(), []);
  });

  it("if the lab counter would take the place of its hit counter", async () => {
    lab.settle({
      labs: ["swarm", "counter"],
      counter: { host: "docker-node1", redisHost: "docker-node2" },
    });
    await assert.rejects(lab.stack.up(), /swarm\.services: false/);
    assert.deepEqual(await problems(), ["settings"]);
  });

  it("if the user at a terminal declines an update that would delete it", async () => {
    lab.settle({ labs: ["swarm"], swarm: { services: false, pool: "10.21.0.0/16" } });
    const atTerminal = [
      "--quiet",
      "--return",
      "--command",
      `npm start -- ${lab.name}`,
      "/dev/null",
    ];
    const start = run("script", atTerminal, { cwd: PROJECT, env: lab.env, input: "n\n" });
    await assert.rejects(start, {
      code: 1,
      stdout: /docker-node1.*docker-node2.* hits\b.*\[y\/N\]/s,
    });
  });
});

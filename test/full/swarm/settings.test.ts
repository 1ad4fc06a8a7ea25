import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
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
    "a dangling symlink": () => symlinkSync(join(scratchFolder(), "gone.yaml"), file),
    "a symlink to itself": () => symlinkSync(file, file),
    "a folder": () => mkdirSync(file),
  };
  for (const [what, create] of Object.entries(unreadable)) {
    it(`npm start fails if the settings file is ${what}`, async () => {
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
    it(`a plain pulumi up fails if the settings file is ${what}`, async () => {
      create();
      await assert.rejects(lab.stack.up(), /dockernet:labs.* swarm\b/);
      assert.deepEqual(await problems(), ["settings-lost"]);
    });
  }

  it("an update fails if the settings would downgrade Docker on the nodes", async () => {
    lab.settle({ labs: ["swarm"], swarm: { debian: 12 } });
    await assert.rejects(lab.stack.up(), /swarm\.debian.* 26\.1 /);
    assert.deepEqual(await problems(), ["settings"]);
    lab.settle({ labs: ["swarm"], swarm: { debian: 13 } });
    assert.deepEqual(await problems(), []);
  });

  it("an update fails if the counter lab would replace the swarm's hit counter", async () => {
    lab.settle({
      labs: ["swarm", "counter"],
      counter: { host: "docker-node1", redisHost: "docker-node2" },
    });
    await assert.rejects(lab.stack.up(), /swarm\.services: false/);
    assert.deepEqual(await problems(), ["settings"]);
  });

  it("npm start without a terminal stops before it deletes data", async () => {
    lab.settle({ labs: ["swarm"], swarm: { services: false } });
    const start = run("npm", ["start", "--", lab.name], { cwd: PROJECT, env: lab.env });
    await assert.rejects(start, { code: 1, stdout: / hits\b.*--yes/s });
  });

  it("npm start asks at a terminal before it deletes data, and stops if the user declines", async () => {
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

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { aptInstall } from "../../../toolchain/apt.ts";
import { debianBase } from "../../../toolchain/baseImage.ts";
import { installEnginePackages } from "../../../toolchain/engine.ts";
import { runSetupSteps, SetupError, type Step, type StepState } from "../../../toolchain/step.ts";
import { fakePrograms, fakeProgramsOnPath } from "../fakes.ts";

describe("the set-up", () => {
  const { folder, program } = fakeProgramsOnPath();
  let lines: string[];
  const { log } = console;
  beforeEach(() => {
    lines = [];
    console.log = (line: string) => lines.push(line.replace(/\d+\.\d s/, "N s"));
  });
  afterEach(() => {
    console.log = log;
  });

  /**
   * Returns a set-up step that reports itself as missing unless `there` returns true. Installing
   * the step appends the step's name to `installed`.
   */
  const missing = (name: string, installed: string[], there = () => false): Step => ({
    name,
    look: async (): Promise<StepState> =>
      there()
        ? { there: name }
        : {
            missing: `a ${name}`,
            install: async () => {
              installed.push(name);
              return `${name} 1.0`;
            },
          },
  });
  const run = (lanes: readonly (readonly Step[])[]) =>
    runSetupSteps(lanes).finally(() => {
      console.log = log;
    });

  it("announces its plan, installs the steps in order, and prints each step's time", async () => {
    const installed: string[] = [];
    await run([[missing("engine", installed), missing("base image", installed)]]);
    assert.deepEqual(installed, ["engine", "base image"]);
    assert.deepEqual(lines, [
      "set-up: will install or start on this machine: a engine; a base image",
      "set-up: engine: installing a engine",
      "set-up: engine: engine 1.0, done in N s",
      "set-up: base image: installing a base image",
      "set-up: base image: base image 1.0, done in N s",
      "set-up: done in N s",
    ]);
  });

  it("retries while another process holds the apt lock, as happens after a boot", async () => {
    const held = `[ -e ${folder}/waited ] || { touch ${folder}/waited; echo 'E: Could not get lock /x' >&2; exit 100; }`;
    program("apt-get", `case "$*" in *--simulate*) ;; *) ${held} ;; esac`);
    await aptInstall(["curl"]);
    assert.match(lines.join("\n"), /^set-up: .*Could not get lock \/x$/);
  });

  for (const [system, bringsCommand, appArmor, expected] of [
    ["Debian 12", true, "N", ["docker.io iptables"]],
    ["Debian 13 with AppArmor", false, "Y", ["docker.io iptables apparmor", "docker-cli"]],
  ] as const) {
    it(`installs Docker and the packages that Docker needs on ${system}`, async () => {
      const own = fakePrograms();
      const calls = join(own.folder, "calls");
      const enabled = join(own.folder, "enabled");
      own.program(
        "apt-get",
        `case "$*" in *--simulate*) ;; *) shift 3; echo "$*" >>${calls} ;; esac`,
      );
      if (bringsCommand) own.program("docker", ":");
      writeFileSync(enabled, `${appArmor}\n`);
      process.env.PATH = own.folder;
      await installEnginePackages(enabled);
      assert.deepEqual(readFileSync(calls, "utf8").trim().split("\n"), expected);
    });
  }

  it("skips a step that is already present or that an earlier step has provided", async () => {
    const installed: string[] = [];
    const engine = missing("engine", installed);
    const base = missing("base image", installed, () => installed.includes("engine"));
    await run([[engine, base], [missing("CLI", installed, () => true)]]);
    assert.deepEqual(installed, ["engine"]);
    assert.ok(
      lines.includes("set-up: CLI: CLI, already present") &&
        lines.includes("set-up: base image: base image, now present"),
    );
  });

  it("builds the base image if Docker reports no such image, not on other errors", async () => {
    const built = join(folder, "built");
    program("mmdebstrap", `touch ${built}`);
    program("docker", "echo 'Error response from daemon: i/o timeout' >&2; exit 1");
    await assert.rejects(runSetupSteps([[debianBase]]), SetupError);
    assert.equal(existsSync(built), false);

    program(
      "docker",
      `[ "$1" = import ] || { echo []; echo "Error: No such image: $4" >&2; exit 1; }`,
    );
    await run([[debianBase]]);
    assert.equal(existsSync(built), true);
  });

  it("fails, and keeps no base image, if mmdebstrap fails", async () => {
    const image = join(folder, "image");
    program("mmdebstrap", "exit 1");
    program(
      "docker",
      `case $* in
      import*) touch ${image} ;;
      "image rm"*) rm ${image} ;;
      *) echo []; echo "Error: No such image: $4" >&2; exit 1 ;;
      esac`,
    );
    await assert.rejects(run([[debianBase]]), SetupError);
    assert.equal(existsSync(image), false);
  });

  it("stops at the first failing step, and reports that step's error", async () => {
    const installed: string[] = [];
    const broken: Step = {
      name: "engine",
      look: () => Promise.reject(new Error("missing: Docker engine")),
    };
    await assert.rejects(
      run([[broken, missing("base image", installed)]]),
      /missing: Docker engine/,
    );
    assert.deepEqual(installed, []);
  });
});

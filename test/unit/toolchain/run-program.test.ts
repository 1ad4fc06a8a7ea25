import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { scratchFolder } from "../../support/workshop.ts";

const START = join(PROJECT, "toolchain", "runProgram.cjs");

describe("runProgram.cjs, which starts a Pulumi program for the language host", () => {
  let project: string;
  beforeEach(() => {
    project = scratchFolder();
  });

  const start = (runtime: string, cwd = project) => {
    writeFileSync(join(project, "Pulumi.yaml"), `name: a\n${runtime}\n`);
    const env = { ...process.env, PULUMI_NODEJS_TYPESCRIPT: "true" };
    const { status, stdout, stderr } = spawnSync("node", [START], { cwd, env, encoding: "utf8" });
    return { status, stdout, stderr };
  };
  /**
   * Installs a fake Pulumi SDK whose entry point prints PULUMI_NODEJS_TYPESCRIPT, the variable that
   * turns on the SDK's TypeScript loader.
   */
  const installSdk = () => {
    const sdk = join(project, "node_modules", "@pulumi", "pulumi", "cmd", "run");
    mkdirSync(sdk, { recursive: true });
    writeFileSync(
      join(sdk, "index.js"),
      "process.stdout.write(String(process.env.PULUMI_NODEJS_TYPESCRIPT))",
    );
  };

  const LOADED: Readonly<Record<string, string>> = {
    "runtime: nodejs": "true",
    "runtime:\n  name: nodejs\n  options:\n    typescript: true": "true",
    "runtime:\n  name: nodejs\n  options:\n    typescript: false": "undefined",
    'runtime: {"name":"nodejs","options":{"typescript":false}}': "undefined",
  };
  for (const [runtime, loaded] of Object.entries(LOADED)) {
    it(`${loaded === "true" ? "loads" : "does not load"} TypeScript: ${JSON.stringify(runtime)}`, () => {
      installSdk();
      assert.deepEqual(start(runtime), { status: 0, stdout: loaded, stderr: "" });
    });
  }

  it("finds Pulumi.yaml in a parent folder of the program", () => {
    installSdk();
    const folder = join(project, "programs", "a");
    mkdirSync(folder, { recursive: true });
    assert.equal(
      start("runtime: { name: nodejs, options: { typescript: false } }", folder).stdout,
      "undefined",
    );
  });

  it("uses this checkout's Pulumi SDK if the project has none installed", () => {
    assert.match(start("runtime: nodejs").stderr, /--monitor=addr must be provided/);
  });
});

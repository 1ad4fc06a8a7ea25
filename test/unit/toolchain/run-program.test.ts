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

  const start = (
    runtime: string,
    cwd = project,
    save = (text: string): string | Buffer => text,
  ) => {
    writeFileSync(join(project, "Pulumi.yaml"), save(`${runtime}\nname: a\n`));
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
    "runtime: nodejs\n# typescript: false": "true",
    "runtime: nodejs\nconfig:\n  typescript: false": "true",
  };
  for (const [runtime, loaded] of Object.entries(LOADED)) {
    it(`${loaded === "true" ? "loads" : "does not load"} TypeScript: ${JSON.stringify(runtime)}`, () => {
      installSdk();
      assert.deepEqual(start(runtime), { status: 0, stdout: loaded, stderr: "" });
    });
  }

  const SAVED: Readonly<Record<string, (text: string) => string | Buffer>> = {
    "a UTF-8 byte-order mark": (text) => `\ufeff${text}`,
    CRLF: (text) => text.replaceAll("\n", "\r\n"),
    "UTF-16LE": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
    "UTF-16BE": (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
  };
  for (const [format, save] of Object.entries(SAVED)) {
    it(`reads typescript: false from a Pulumi.yaml that was saved with ${format}`, () => {
      installSdk();
      const runtime = "runtime:\n  name: nodejs\n  options:\n    typescript: false";
      assert.deepEqual(start(runtime, project, save), {
        status: 0,
        stdout: "undefined",
        stderr: "",
      });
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

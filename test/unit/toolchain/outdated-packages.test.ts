import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { packagesProblem } from "../../../toolchain/packages.js";
import { copyCheckout } from "../../support/clone.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("a checkout whose packages are older than its code, as after git pull", () => {
  const checkout = scratchFolder();
  const zod = join(checkout, "node_modules", "zod");
  const lock = join(checkout, "package-lock.json");
  const node = (...args: string[]) =>
    spawnSync(process.execPath, args, { cwd: checkout, encoding: "utf8" });

  before(async () => {
    await copyCheckout(checkout);
    mkdirSync(join(checkout, "node_modules"));
    for (const name of readdirSync(join(PROJECT, "node_modules")).filter(
      (each) => each !== "zod",
    )) {
      symlinkSync(join(PROJECT, "node_modules", name), join(checkout, "node_modules", name));
    }
  });
  afterEach(() => {
    rmSync(zod, { recursive: true, force: true });
    copyFileSync(join(PROJECT, "package-lock.json"), lock);
  });

  for (const command of ["lab/guard.js preview", "lab/main.js doctor --help"]) {
    it(`names the missing package and npm run setup, without a stack trace: ${command}`, () => {
      const { status, stderr } = node(...command.split(" "));
      assert.equal(status, 2);
      assert.match(stderr, /^error: .*\(zod\).*npm run setup/);
      assert.doesNotMatch(stderr, /^\s+at /m);
    });
  }

  it("reports a package that is too old when a Pulumi CLI runs main.js directly", () => {
    mkdirSync(zod);
    writeFileSync(join(zod, "package.json"), JSON.stringify({ name: "zod", version: "1.0.0" }));
    writeFileSync(join(zod, "index.js"), "");
    assert.match(node("main.js").stderr, /RunError: .*\(zod\).*npm run setup/);
  });

  it("shows the original error if package-lock.json cannot be parsed", () => {
    writeFileSync(lock, "<<<<<<< HEAD");
    assert.match(node("main.js").stderr, /ERR_MODULE_NOT_FOUND.*zod/);
  });

  it("does not blame the packages for an error if they are up to date", () => {
    assert.equal(packagesProblem(new TypeError("a defect")), undefined);
  });
});

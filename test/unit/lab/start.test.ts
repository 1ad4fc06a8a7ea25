import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the arguments of npm start", () => {
  // Every case names an environment that does not exist, so that no mistake can start an update.
  const start = (...args: string[]) =>
    spawnSync(process.execPath, [join(PROJECT, "lab", "start.ts"), "no-such-name", ...args], {
      cwd: scratchFolder(),
      encoding: "utf8",
    });

  for (const args of [["--yes", "--verbose"], ["--\u001b[2J"], ["second"]]) {
    it(`lists the environments for an unknown name followed by ${JSON.stringify(args)}`, () => {
      const { status, stdout, stderr } = start(...args);
      assert.deepEqual([status, stdout], [1, ""]);
      assert.match(stderr, /\[ENVIRONMENT\].*\bpractice\b/);
      assert.ok(!stderr.includes("\u001b"));
    });
  }

  it("describes both options for --help", () => {
    const { status, stdout } = start("--help");
    assert.equal(status, 0);
    assert.match(stdout, /^ +--verbose .*^ +--yes /ms);
  });
});

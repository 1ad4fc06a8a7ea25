import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CHECKOUT_DATA_FOLDER } from "../../../toolchain/environment.ts";
import { runShellCheck } from "../../runner/shellCheck.ts";

describe("ShellCheck on a script that includes a file through two other files", () => {
  let folder: string;
  before(() => {
    mkdirSync(CHECKOUT_DATA_FOLDER, { recursive: true });
    folder = mkdtempSync(join(CHECKOUT_DATA_FOLDER, "scripts-"));
    writeFileSync(join(folder, "base.sh"), "known=1\n");
    for (const name of ["left.sh", "right.sh"]) writeFileSync(join(folder, name), ". ./base.sh\n");
  });
  after(() => rmSync(folder, { recursive: true }));

  function exitCodeWith(line: string): Promise<number> {
    const script = join(folder, "main.sh");
    writeFileSync(script, `. ./left.sh\n. ./right.sh\n${line}\n`);
    return runShellCheck([script]);
  }

  it("accepts a variable that the innermost file assigns", async () => {
    assert.equal(await exitCodeWith('echo "$known"'), 0);
  });

  it("fails for a variable that no file assigns", async () => {
    assert.equal(await exitCodeWith('echo "$assigned_nowhere"'), 1);
  });
});

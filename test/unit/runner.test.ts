import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runSuite } from "../runner/mocha.ts";
import { suitesOf } from "../runner/suites.ts";
import { eventually } from "../support/assertions.ts";
import { scratchFolder } from "../support/workshop.ts";

describe("the runner of the tests", () => {
  it("runs the files of an environment in one process, and the one that destroys it last", () => {
    const suites = suitesOf(["test/{gate,full}/overlay/*.test.ts", "test/gate/labs.test.ts"]);
    assert.deepEqual(suites.map(({ name }) => name).sort(), ["overlay", "test/gate/labs.test.ts"]);
    const { files } = suites.find(({ name }) => name === "overlay") ?? assert.fail();
    assert.ok(files.some((file) => file.startsWith("test/full/")));
    assert.equal(files.at(-1), "test/gate/overlay/teardown.test.ts");
  });

  it("interrupts the commands of a test, starts no other test, and lets the hooks clean up", async () => {
    const folder = scratchFolder();
    const [file, journal] = [join(folder, "slow.test.mjs"), join(folder, "journal")];
    writeFileSync(
      file,
      `import { execFile } from "node:child_process";
      import { appendFileSync } from "node:fs";
      const note = (line) => appendFileSync(${JSON.stringify(journal)}, line + "\\n");
      describe("a suite", () => {
        it("waits", (done) => {
          execFile("sleep", ["600"], (error) => done(note(error.signal))).on("spawn", () => note("began"));
        });
        it("is next", () => note("next"));
        after(() => note("removed"));
      });`,
    );
    const controller = new AbortController();
    const ended = runSuite({ name: file, files: [file] }, { filter: [], signal: controller.signal });
    await eventually(() => assert.ok(existsSync(journal)));
    controller.abort();
    await ended;
    assert.equal(readFileSync(journal, "utf8"), "began\nSIGINT\nremoved\n");
  });
});

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readScriptWithoutComments } from "../../../../components/internal/shell/scriptText.ts";
import { fakeProgramsOnPath } from "../../fakes.ts";

const LATE =
  "attaching to network failed, make sure your network options are correct: context deadline exceeded";

describe("starting a container that was reconnected to a network", () => {
  const { folder, program } = fakeProgramsOnPath();

  /**
   * Starts a container with a fake `docker` that fails `failures` times with `cause`. Returns the
   * number of attempts and the final error, if any.
   */
  function started(failures: number, cause: string) {
    const log = join(folder, "log");
    writeFileSync(log, "");
    const said = `Error response from daemon: ${cause}\\nError: failed to start containers: web\\n`;
    program(
      "docker",
      `printf x >>${log}; [ $(wc -c <${log}) -gt ${failures} ] || { printf '${said}' >&2; exit 1; }`,
    );
    const script = readScriptWithoutComments(
      new URL("../../../../components/container/watch/repair.sh", import.meta.url),
    );
    const { status, stderr } = spawnSync("sh", {
      input: `${script}attach start web`,
      encoding: "utf8",
    });
    const error = status === 0 ? undefined : /daemon: (.*)/.exec(stderr)?.[1];
    return [readFileSync(log, "utf8").length, error];
  }

  it("makes up to three attempts if attaching to the swarm network times out", () => {
    assert.deepEqual(started(1, LATE), [2, undefined]);
    assert.deepEqual(started(9, LATE), [3, LATE]);
  });

  it("retries after `network ID not found`, but not after `network NAME not found`", () => {
    assert.deepEqual(started(1, "network 25lvbemil917qfi5fzzxtsxah not found"), [2, undefined]);
    assert.deepEqual(started(1, "network demo not found"), [1, "network demo not found"]);
  });

  it("fails without a retry on any other error", () => {
    assert.deepEqual(started(1, "port is already allocated"), [1, "port is already allocated"]);
  });
});

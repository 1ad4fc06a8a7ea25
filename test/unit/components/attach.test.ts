import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bareScript } from "../../../components/host-script/scriptText.ts";
import { fakeProgramsHere } from "../fakes.ts";

const LATE =
  "attaching to network failed, make sure your network options are correct: context deadline exceeded";

describe("the start of a container that was connected again", () => {
  const { folder, program } = fakeProgramsHere();

  /** The number of attempts and the error, if the engine fails this often for this cause. */
  function started(failures: number, cause: string) {
    const log = join(folder, "log");
    writeFileSync(log, "");
    const said = `Error response from daemon: ${cause}\\nError: failed to start containers: web\\n`;
    program(
      "docker",
      `printf x >>${log}; [ $(wc -c <${log}) -gt ${failures} ] || { printf '${said}' >&2; exit 1; }`,
    );
    const script = bareScript(new URL("../../../components/container/repair.sh", import.meta.url));
    const { status, stderr } = spawnSync("sh", {
      input: `${script}attach start web`,
      encoding: "utf8",
    });
    const error = status === 0 ? undefined : /daemon: (.*)/.exec(stderr)?.[1];
    return [readFileSync(log, "utf8").length, error];
  }

  it("is tried again while the swarm is late with its network, three times at most", () => {
    assert.deepEqual(started(1, LATE), [2, undefined]);
    assert.deepEqual(started(9, LATE), [3, LATE]);
  });

  it("is tried again if the engine has just removed its copy of the network, but not for an unknown name", () => {
    assert.deepEqual(started(1, "network 25lvbemil917qfi5fzzxtsxah not found"), [2, undefined]);
    assert.deepEqual(started(1, "network demo not found"), [1, "network demo not found"]);
  });

  it("fails at once with any other cause", () => {
    assert.deepEqual(started(1, "port is already allocated"), [1, "port is already allocated"]);
  });
});

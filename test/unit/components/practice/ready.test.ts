import assert from "node:assert/strict";
import { withVerbs } from "../../../../components/host/script/verbs.ts";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../fakes.ts";

const SCRIPT = withVerbs(
  readScript(new URL("../../../../components/practice/node/ready.sh", import.meta.url)),
);
const RUNS_INSIDE = 'shift 2; exec "$@"';

describe("the drift probe of a practice node (ready.sh)", () => {
  for (const [situation, status, exec, systemctl, code, drift] of [
    ["a ready node", "running", RUNS_INSIDE, "", 0, undefined],
    ["a pending job", "running", RUNS_INSIDE, "echo 7 ssh.service start", 0, "it is starting"],
    ["a systemd that does not answer yet", "running", RUNS_INSIDE, "exit 1", 0, "it is starting"],
    ["a stopped node", "exited", "exit 1", "", 0, "it is exited"],
    ["a running node on which docker exec fails", "running", "exit 1", "", 3, undefined],
  ] as const) {
    it(`exits with ${code} and reports ${drift ?? "no drift"} for ${situation}`, () => {
      const { program, sh } = fakePrograms();
      program("docker", `case $1 in exec) ${exec} ;; *) echo ${status} ;; esac`);
      program("systemctl", systemctl);
      const run = sh(`CONTAINER=node1 ID=1\n${SCRIPT}`, { verb: "holds" });
      assert.deepEqual(
        [run.status, /drifted node node1: (.*)/.exec(run.stderr)?.[1]],
        [code, drift],
      );
    });
  }
});

import assert from "node:assert/strict";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import { judgeFilePermissions } from "../../../../lab/network/diagnosis/causes/permissions.ts";
import { fakePrograms } from "../../fakes.ts";

describe("the question whether a container's user may read resolv.conf", () => {
  for (const [what, docker, faults, untested] of [
    ["may read the file", "exit 0", 0, 0],
    ["may not read the file", "echo head: /etc/resolv.conf: Permission denied; exit 1", 1, 0],
    ["has no program with which to ask", "echo head: executable file not found; exit 126", 0, 1],
    ["is on a host that does not answer", undefined, 0, 1],
  ] as const) {
    it(`gives ${faults} faults and ${untested} untested cases if the user ${what}`, async () => {
      const { program, sh } = fakePrograms();
      program("docker", docker ?? "");
      const session = openSession("a", async ([, , script = ""]) => {
        if (docker === undefined) throw new Error("no answer");
        return sh(script).stdout;
      });
      const container = { name: "web", id: "no-such-cgroup", pid: 1 };
      const from = { name: "web", netns: { host: { session } }, container };
      const file = { name: "resolv.conf", copy: "/copy" };
      const found = await judgeFilePermissions(from as never, file as never);
      assert.deepEqual([found.faults.length, found.untested.length], [faults, untested]);
    });
  }
});

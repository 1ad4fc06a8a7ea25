import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { SSH_CONTROL_PERSIST_SEC } from "../../../components/internal/shell/sshOptions.ts";
import { sharedEnvironment } from "../../support/environment/allLabs.ts";
import { noticesEachCutOff } from "../../support/environment/cutOff.ts";
import { labJson } from "../../support/environment/drills.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { runOn } from "../../support/environment/onNode.ts";

describe("packet faults in the labs", function () {
  this.timeout(900_000);
  let lab: Environment;
  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("fail a check whenever any one container's incoming packets are dropped", () =>
    noticesEachCutOff(lab));

  it("are diagnosed by `lab explain` for an object, a pair and a check when a node's MTU is 1300", async () => {
    const questions = [["test12"], ["test12", "test13"], ["9.8-full-test12"]];
    const fix = "ip link set dev eth0 mtu 1500";
    await labJson(lab, 0, "explain", "test12");
    await runOn(lab, 2, "ip", "link", "set", "eth0", "mtu", "1300");
    try {
      // The previous command's SSH connection is still open. With the smaller MTU, that connection
      // hangs at its first large TCP segment.
      const early = await labCommand(lab, "explain", "test12", "--json");
      assert.notEqual(early.code, 0, early.stdout);
      await sleep((SSH_CONTROL_PERSIST_SEC + 2) * 1_000);

      for (const question of questions) {
        const { faults, text } = await labJson(lab, 1, "explain", ...question);
        assert.ok(
          faults.some(
            (each: { id: string; fix: string }) =>
              each.id === "mtu" && each.fix === `on docker-node2: ${fix}`,
          ),
          text,
        );
      }
    } finally {
      await runOn(lab, 2, "sh", "-c", fix);
    }
    for (const question of questions) await labJson(lab, 0, "explain", ...question);
  });
});

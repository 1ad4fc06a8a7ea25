import assert from "node:assert/strict";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import type { HostSession } from "../../../../lab/hosts/session.ts";
import { DUPLICATE_LABEL, freeNameForDuplicate } from "../../../../lab/verify/checks/duplicates.ts";

describe("the name that a check needs for its duplicate", () => {
  function hostWith(labels: object, removal = async () => "") {
    const commands: string[][] = [];
    const session = {
      containers: async () => new Map([["test12", { id: "abc", labels }]]),
      run(command: string[]) {
        commands.push(command);
        return removal();
      },
    } as unknown as HostSession;
    return { commands, free: () => freeNameForDuplicate(session, "b", "test12") };
  }

  it("stays with a user's container, and the check fails", async () => {
    const { commands, free } = hostWith({});
    await assert.rejects(free(), ProbeError);
    assert.deepEqual(commands, []);
  });

  it("fails only that check if an earlier duplicate cannot be removed", async () => {
    const { commands, free } = hostWith({ [DUPLICATE_LABEL]: "" }, () =>
      Promise.reject(new Error("the engine restarts")),
    );
    await assert.rejects(free(), ProbeError);
    assert.equal(commands[0]?.at(-1), "abc");
  });
});

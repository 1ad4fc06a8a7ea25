import assert from "node:assert/strict";
import { mock } from "node:test";
import { startProbeDeadline } from "../../../../../components/host/script/probeDeadline.ts";

describe("the time limit of a host's drift probes", () => {
  beforeEach(() => mock.timers.enable({ apis: ["setTimeout"] }));
  afterEach(() => mock.timers.reset());

  /** Returns the second at which the time is up, for a host that answers at the given seconds. */
  async function endSec(run: string, answersSec: readonly number[], slowness = 1) {
    const deadline = startProbeDeadline(slowness, run === "preview");
    let hasPassed = false;
    void deadline.passed.then(() => {
      hasPassed = true;
    });
    let second = 0;
    while (!hasPassed && second < 1000) {
      if (answersSec.includes(second)) deadline.noteAnswer();
      mock.timers.tick(1000);
      second += 1;
      await Promise.resolve();
    }
    deadline.cancel();
    return second;
  }

  for (const [run, host, answersSec, expected] of [
    ["preview", "a silent host", [], 9],
    ["update", "a silent host", [], 9],
    ["preview", "a host whose engine hangs", [0], 9],
    ["update", "a host whose engine hangs", [0], 30],
    ["preview", "a slow host that falls silent", [2, 8, 12], 21],
    ["preview", "a host that keeps answering", [2, 10, 18, 26], 30],
    ["update", "a host that keeps answering", [2, 10, 18, 26], 30],
  ] as const) {
    it(`ends after ${expected} s in the ${run} of ${host}`, async () => {
      assert.equal(await endSec(run, answersSec), expected);
    });
  }

  it("is multiplied by the host's slowness", async () => {
    assert.equal(await endSec("preview", [], 6), 54);
    assert.equal(await endSec("preview", [12, 50, 100, 150], 6), 180);
  });
});

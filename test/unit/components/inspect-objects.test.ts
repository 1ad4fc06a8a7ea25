import assert from "node:assert/strict";
import { inspectObjects } from "../../../components/lib/util/inspectObjects.ts";

const failing = (stderr: string) => () =>
  Promise.reject(Object.assign(new Error(stderr), { stdout: "[]\n", stderr }));

describe("the inspection of a volume", () => {
  const ABSENT = {
    "an old engine": "Error: No such volume: data",
    "a current engine": "Error response from daemon: get data: no such volume",
    "the manager of a swarm": "Error response from daemon: volume data not found",
  };
  for (const [engine, said] of Object.entries(ABSENT)) {
    it(`finds no volume if ${engine} says that the volume is missing`, async () => {
      assert.deepEqual(JSON.parse(await inspectObjects(failing(said), "volume", ["data"])), []);
    });
  }

  it("fails if the engine cannot tell", async () => {
    await assert.rejects(
      inspectObjects(
        failing("Error response from daemon: The swarm does not have a leader"),
        "volume",
        ["data"],
      ),
    );
  });
});

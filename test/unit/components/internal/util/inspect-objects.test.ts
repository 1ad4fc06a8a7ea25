import assert from "node:assert/strict";
import { inspectObjects } from "../../../../../components/internal/util/inspectObjects.ts";

const failing = (stderr: string) => () =>
  Promise.reject(Object.assign(new Error(stderr), { stdout: "[]\n", stderr }));

describe("inspecting a volume", () => {
  const ABSENT = {
    "an old engine": "Error: No such volume: data",
    "a current engine": "Error response from daemon: get data: no such volume",
    "the manager of a swarm": "Error response from daemon: volume data not found",
  };
  for (const [engine, said] of Object.entries(ABSENT)) {
    it(`returns an empty list if ${engine} reports that the volume is missing`, async () => {
      assert.deepEqual(JSON.parse(await inspectObjects(failing(said), "volume", ["data"])), []);
    });
  }

  it("throws on any other error, such as a swarm without a leader", async () => {
    await assert.rejects(
      inspectObjects(
        failing("Error response from daemon: The swarm does not have a leader"),
        "volume",
        ["data"],
      ),
    );
  });
});

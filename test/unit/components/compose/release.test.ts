import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import fc from "fast-check";
import { possibleDependenciesOf } from "../../../../components/compose/release/dependencies.ts";
import { pauseSecOf, planTurns } from "../../../../components/compose/release/turns.ts";
import { crashLoopDetector } from "../../../../components/container/watch/crashLoop.ts";

describe("the turns of a release", () => {
  it("have each replica once, and stop a serving replica only while another replica serves", () => {
    const conditions = fc.array(fc.constantFrom("down", "unwell", "serving"), { minLength: 2 });
    const property = fc.property(
      conditions,
      fc.integer({ min: 1, max: 12 }),
      (list, parallelism) => {
        const replicas = new Map(list.map((condition, index) => [`${index}`, condition]));
        const turns = planTurns(replicas, parallelism);
        assert.deepEqual(turns.flat().sort(), [...replicas.keys()].sort());
        for (const turn of turns) {
          if (turn.some((name) => replicas.get(name) === "serving")) {
            assert.deepEqual(new Set(replicas.values()), new Set(["serving"]));
            assert.ok(turn.length <= parallelism && turn.length < list.length);
          }
          for (const name of turn) replicas.set(name, "serving");
        }
      },
    );
    fc.assert(property, { seed: 1 });
  });

  it("start all new replicas together", () => {
    const replicas = Object.entries({ a: "serving", b: "down", c: "down" } as const);
    assert.deepEqual(planTurns(new Map(replicas), 1), [["b", "c"], ["a"]]);
  });

  for (const [update_config, hasHealthcheck, seconds] of [
    [{}, true, 0],
    [{}, false, 5],
    [{ monitor: "1s" }, false, 1],
    [{ monitor: "1s", delay: "1m30s" }, true, 90],
  ] as const) {
    it(`are ${seconds} s apart with ${JSON.stringify(update_config)} and ${hasHealthcheck ? "a" : "no"} health check`, () =>
      assert.equal(pauseSecOf({ deploy: { update_config } }, hasHealthcheck), seconds));
  }
});

describe("a crashing service", () => {
  it("may be waiting for its indirect dependencies, or without depends_on for any service that does not need it", () => {
    const needing = (name: string) => ({
      depends_on: { [name]: { condition: "service_started" as const } },
    });
    const services = { proxy: needing("web"), web: needing("db"), db: {}, cache: {} };
    assert.deepEqual(possibleDependenciesOf({ name: "shop", services }, "proxy"), ["web", "db"]);
    assert.deepEqual(possibleDependenciesOf({ name: "shop", services }, "db"), ["cache"]);
  });

  for (const areHealthy of [true, false]) {
    it(`${areHealthy ? "fails" : "does not fail"} three crashes after its dependencies ${areHealthy ? "are healthy" : "have only started"}`, async () => {
      const isCrashLoop = crashLoopDetector({ hasHealthyDependencies: async () => areHealthy });
      assert.deepEqual([1, 6].map(isCrashLoop), [false, false]);
      await setImmediate();
      assert.deepEqual([8, 9].map(isCrashLoop), [false, areHealthy]);
    });
  }
});

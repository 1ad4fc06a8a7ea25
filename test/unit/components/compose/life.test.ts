import assert from "node:assert/strict";
import type { Service } from "../../../../components/compose/model/types.ts";
import { lifeOf } from "../../../../components/compose/plan/life.ts";
import type { PlannedService } from "../../../../components/compose/plan/types.ts";
import { doubtsAbout } from "../../../../components/compose/release/lastLook.ts";
import { outageOf } from "../../../../components/compose/release/outages.ts";
import { isCrashing, judge, type Life } from "../../../../components/container/watch/life.ts";
import { wasStopped } from "../../../../components/container/watch/stopped.ts";
import { lifeFromArguments } from "../../../../components/container/watch/wait.ts";
import type { InspectedContainer } from "../../../../components/internal/util/inspected.ts";

const inspected = (State: object, more = {}) =>
  ({ State, Config: {}, ...more }) as InspectedContainer;
const lifeAs = (kind: Life["kind"], more = {}): Life => ({
  kind,
  healthcheck: "optional",
  ...more,
});

describe("the kind of a Compose service", () => {
  const needing = (condition: string) => ({ depends_on: { db: { condition } } }) as Service;
  const ports = [{ target: 80 }];
  const CASES: [kind: string, service: Service, other?: Service][] = [
    ["task", {}],
    ["task", { restart: "on-failure", healthcheck: { disable: true } }],
    ["task", {}, needing("service_started")],
    ["task", {}, { ...needing("service_healthy"), scale: 0 }],
    ["server", { ports }],
    ["server", { expose: ["80"] }],
    ["server", { healthcheck: { interval: "1s" } }],
    ["server", { restart: "unless-stopped" }],
    ["server", { deploy: { restart_policy: { condition: "any" } } }],
    ["server", {}, needing("service_healthy")],
    ["server", {}, { network_mode: "service:db" }],
    ["job", { ports }, needing("service_completed_successfully")],
  ];
  for (const [kind, db, web = {}] of CASES) {
    it(`is ${kind} for db in ${JSON.stringify({ db, web })}`, () =>
      assert.equal(lifeOf({ name: "shop", services: { db, web } }, "db").kind, kind));
  }
});

describe("the verdict on a container", () => {
  const running = (Status?: string) => ({ Status: "running", Health: Status && { Status } });
  const quit = { Status: "exited", ExitCode: 0 };
  const CASES: [state: object, observation: object, server: string, task: string, job: string][] = [
    [quit, {}, "dead", "completed", "completed"],
    [{ ...quit, Health: { Status: "healthy" } }, {}, "dead", "completed", "completed"],
    [quit, { wasStopped: true }, "dead", "dead", "dead"],
    [{ ...quit, ExitCode: 1 }, {}, "dead", "dead", "dead"],
    [{ ...quit, Status: "restarting" }, {}, "halted", "halted", "halted"],
    [{ ...running("healthy"), Status: "paused" }, {}, "halted", "halted", "halted"],
    [running(), {}, "serving", "serving", "working"],
    [running(), { isSteady: false }, "unsteady", "unsteady", "unsteady"],
    [running("healthy"), { isSteady: false }, "serving", "serving", "unsteady"],
    [running("starting"), {}, "starting", "starting", "working"],
    [running("unhealthy"), {}, "unhealthy", "unhealthy", "working"],
  ];
  for (const [state, observation, ...expected] of CASES) {
    it(`is ${expected.join(", ")} for a server, a task and a job in ${JSON.stringify({ ...state, ...observation })}`, () => {
      const verdicts = (["server", "task", "job"] as const).map((kind) =>
        judge(lifeAs(kind), inspected(state), { isSteady: true, ...observation }),
      );
      assert.deepEqual(verdicts, expected);
    });
  }

  it("follows the arguments of a plain Container", () => {
    const verdictOn = (state: object, args = {}) => {
      const life = lifeFromArguments({ containerName: "a", image: "a", network: "none", ...args });
      return judge(life, inspected(state), { isSteady: true });
    };
    assert.equal(verdictOn(running("unhealthy")), "unhealthy");
    assert.equal(verdictOn(running("unhealthy"), { imageHealthcheck: false }), "serving");
    assert.equal(verdictOn(running()), "serving");
    assert.equal(verdictOn(running(), { imageHealthcheck: true }), "lacks check");
    assert.equal(verdictOn(quit, { restart: "no" }), "dead");
    assert.equal(verdictOn(quit, { restart: "no", stayUpSec: 0 }), "completed");
  });
});

describe("a service without a health check that an update has not changed", () => {
  const webAfter = (RestartCount: number, upSec: number, Status = "running") =>
    inspected(
      { Status, StartedAt: new Date(Date.now() - 1000 * upSec).toISOString() },
      { Name: "/web", RestartCount },
    );
  const former = webAfter(2, 600);
  for (const [what, [restarts, upSec, status], mustSettle, isWarned] of [
    ["has not crashed", [2, 600], false, false],
    ["had crashed just before the update", [2, 1], false, false],
    ["has crashed five times", [7, 1], true, true],
    ["waits for its next start", [7, 30, "restarting"], true, true],
    ["has crashed, and is steady again", [7, 11], false, true],
  ] as const) {
    it(`${mustSettle ? "must become steady" : `passes ${isWarned ? "with" : "without"} a warning`} if it ${what}`, () => {
      const latest = webAfter(restarts, upSec, status);
      const outcome = { life: lifeAs("server"), isStarted: false, former, latest };
      const doubts = doubtsAbout(new Map([["web", [outcome as never]]]));
      assert.deepEqual([isCrashing(latest, former), doubts.length > 0], [mustSettle, isWarned]);
    });
  }
});

describe("a task that has exited with code 0", () => {
  const CASES = [
    { isStopped: false, seconds: 1, exposes: true, hasDependents: true },
    { isStopped: false, seconds: 600 },
    { isStopped: true, seconds: 600, exposes: true },
    { isStopped: true, seconds: 600, hasDependents: true },
    { isStopped: true, seconds: 1, isSignalled: true },
  ];
  for (const { isStopped, ...run } of CASES) {
    it(`counts as ${isStopped ? "stopped" : "finished"} after ${JSON.stringify(run)}`, async () => {
      const { seconds, exposes, hasDependents, isSignalled = false } = run;
      const at = (second: number) => new Date(1000 * second).toISOString();
      const Config = { ExposedPorts: exposes ? { "80/tcp": {} } : null };
      const found = inspected({ StartedAt: at(0), FinishedAt: at(seconds) }, { Config });
      const engine = { wasSignalled: async () => isSignalled };
      assert.equal(await wasStopped(lifeAs("task", { hasDependents }), found, engine), isStopped);
    });
  }
});

describe("the outage that a preview announces", () => {
  const CASES = [
    { outage: "replaced", replicas: 1 },
    { outage: undefined, replicas: 1, id: "old" },
    { outage: undefined, replicas: 1, Status: "exited" },
    { outage: undefined, replicas: 2 },
    { outage: "replaced", replicas: 2, parallelism: 0 },
    { outage: "new network", replicas: 2, network: "front-overlay" },
  ];
  for (const { outage, ...update } of CASES) {
    it(`is ${outage ?? "none"} for ${JSON.stringify(update)}`, () => {
      const { replicas, id, Status = "running", parallelism, network = "front" } = update;
      const former = inspected(
        { Status },
        { Id: "old", NetworkSettings: { Networks: { front: {} } } },
      );
      const declared: Service = {
        networks: { front: null },
        deploy: { update_config: { parallelism } },
      };
      const containers: PlannedService["containers"] = Array(replicas);
      const service = { life: lifeAs("server"), declared, containers } as PlannedService;
      const outcomes = Array(replicas).fill({ id, former });
      assert.equal(outageOf(service, outcomes, new Map([["front", network]])), outage);
    });
  }
});

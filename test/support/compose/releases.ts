import assert from "node:assert/strict";
import type { UpOptions } from "@pulumi/pulumi/automation/index.js";
import { eventually, messageOf, naming } from "../assertions.ts";
import type { Deployment } from "./deployment.ts";

/** Defines the tests of the order in which an update replaces replicas. */
export function itReleasesInTurn(
  current: () => Deployment,
  image: string,
  sh: (script: string) => Promise<string>,
): void {
  describe("with several replicas", () => {
    let shop: Deployment;
    beforeEach(() => {
      shop = current();
    });
    const sleeper = { image, init: true };
    const web = (version: string, keys = {}) => ({
      ...sleeper,
      command: ["sh", "-c", `[ ${version} != crashing ] && touch /well && exec sleep 9999`],
      // The engine remembers 256 events, and each probe adds three.
      healthcheck: { test: "[ -e /well ]", interval: "3s", retries: 1 },
      restart: "unless-stopped",
      deploy: { replicas: 2 },
      ...keys,
    });
    const write = (version: string, keys = {}) =>
      shop.write({ services: { web: web(version, keys) } });
    const failure = async (options?: UpOptions) => ({ message: await messageOf(shop.up(options)) });

    /** Runs an update, and returns the events of the replicas, such as `die 1`. */
    async function eventsOfUp(options?: UpOptions) {
      const since = await sh("date +%s.%N");
      await shop.up(options);
      const printed = await sh(`docker events --since ${since} --until $(date +%s.%N) \
        --filter type=container --format '{{.TimeNano}} {{.Actor.Attributes.name}} {{.Action}}'`);
      const pattern = `^(\\d+) ${shop.name}-web-(\\d) (?:health_status: )?(die|start|healthy)$`;
      const events = [...printed.matchAll(new RegExp(pattern, "gm"))];
      return {
        order: events.map(([, , replica, action]) => `${action} ${replica}`),
        seconds: events.map(([, time]) => Number(time) / 1e9),
      };
    }
    const inTurn = (...replicas: number[]) =>
      replicas.flatMap((replica) => [`die ${replica}`, `start ${replica}`, `healthy ${replica}`]);
    const actionsIn = (order: string[]) => order.map((event) => event.split(" ")[0]);
    async function makeUnhealthy(replica: number) {
      const name = `${shop.name}-web-${replica}`;
      await sh(`docker exec ${name} rm /well`);
      await eventually(async () =>
        assert.equal(await sh(`docker inspect -f {{.State.Health.Status}} ${name}`), "unhealthy"),
      );
    }

    it("stops a replica only once the other is healthy, also when an image, a job, a file and a dependency change", async () => {
      const release = (version: string) => {
        const environment = { version };
        const keys = {
          image: undefined,
          build: "web",
          volumes: ["./settings:/settings:ro"],
          depends_on: {
            db: { condition: "service_started", restart: true },
            migration: { condition: "service_completed_successfully" },
          },
        };
        const services = {
          web: web("same", keys),
          db: { ...sleeper, environment },
          migration: { image, command: "true", environment },
        };
        const Dockerfile = `FROM ${image}\nENV VERSION=${version}\n`;
        shop.write({ services }, { settings: version, "web/Dockerfile": Dockerfile });
      };
      release("one");
      const first = await eventsOfUp();
      assert.deepEqual(actionsIn(first.order), ["start", "start", "healthy", "healthy"]);
      for (const refresh of [false, true]) {
        release(`${refresh}`);
        assert.deepEqual((await eventsOfUp({ refresh })).order, inTurn(1, 2));
      }
      await shop.unchanged();
    });

    it("follows parallelism and delay, and does not delay an update without changes", async () => {
      const keys = (delay: string) => ({
        deploy: { replicas: 3, update_config: { parallelism: 2, delay } },
      });
      write("one", keys("1h"));
      await shop.up();
      assert.deepEqual((await eventsOfUp()).order, []);
      write("two", keys("5s"));
      const { order, seconds } = await eventsOfUp();
      assert.deepEqual(order.slice(4, 6).sort(), ["healthy 1", "healthy 2"]);
      assert.deepEqual(order.slice(6), inTurn(3));
      assert.ok(Number(seconds[6]) - Number(seconds[5]) >= 5);
    });

    it("keeps the last replica through every attempt at a broken release, and through the revert", async () => {
      write("one");
      await shop.up();
      const last = await shop.runs("web-2");
      const isStopped = naming(`${shop.name}-web-2`, "revert");
      write("crashing");
      for (const options of [{}, { refresh: true }, { continueOnError: true }])
        naming("exited", `${shop.name}-web-2`, "revert")(await failure(options));
      write("one", { init: false, command: "/missing" });
      for (const continueOnError of [false, true]) isStopped(await failure({ continueOnError }));
      write("one", { command: "sh -c 'sleep 4; exit 1'", healthcheck: undefined });
      isStopped(await failure());
      write("one");
      await shop.up();
      assert.equal(await shop.runs("web-2"), last);
      await shop.unchanged();
    });

    it("replaces a stopped or unhealthy replica first, and restarts no replica because a replica is unhealthy", async () => {
      write("one");
      await shop.up();
      await sh(`docker stop ${shop.name}-web-2`);
      write("two");
      assert.deepEqual((await eventsOfUp()).order, inTurn(2, 1).slice(1));
      await makeUnhealthy(2);
      const runs = await shop.runs();
      shop.args = { healthTimeoutSec: 2 };
      naming("web-2", "Health check")(await shop.failure());
      assert.equal(await shop.runs(), runs);
      shop.args = {};
      write("three");
      assert.deepEqual((await eventsOfUp()).order, inTurn(2, 1));
    });

    it("keeps the last healthy replica if the new replica fails after Ctrl-C", async () => {
      write("one");
      await shop.up();
      const last = await shop.runs("web-2");
      write("two", { deploy: { replicas: 2, update_config: { delay: "1h" } } });
      const interruption = new AbortController();
      const onOutput = (text: string) => {
        if (/web-1-ready (created|updated)/.test(text)) interruption.abort();
      };
      await failure({ signal: interruption.signal, onOutput });
      await makeUnhealthy(1);
      await shop.stack.cancel();
      write("two");
      naming(`${shop.name}-web-1`, `${shop.name}-web-2`, "revert")(await shop.failure());
      assert.equal(await shop.runs("web-2"), last);
      write("one");
      assert.deepEqual((await eventsOfUp()).order, inTurn(1));
    });
  });
}

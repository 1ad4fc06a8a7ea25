import assert from "node:assert/strict";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { PAGE_TIMEOUT_SEC } from "../../../../components/reachability/pages.ts";
import { resultJson, resultTable } from "../../../../lab/commands/terminal/results.ts";
import { hostSessions } from "../../../../lab/hosts/sshSessions.ts";
import { probe as probeOn, TIMEOUT_SEC } from "../../../../lab/verify/checks/probe.ts";
import { verify } from "../../../../lab/verify/checks/verify.ts";
import type { Check } from "../../../../stacks/checks/kinds.ts";
import { fakeProgramsOnPath } from "../../fakes.ts";

const probe = (check: Check) => probeOn(check, hostSessions());
const HERE = { address: "127.0.0.1" };
const ids = { id: "8.4-x", title: "it does" };
const common = { ...ids, row: "8.4", lab: "counter" };

describe("the probes of lab verify", () => {
  const servers: Server[] = [];
  const serve = (listener: RequestListener): Promise<number> =>
    new Promise((resolve) => {
      const server = createServer(listener).listen(0, "127.0.0.1", () =>
        resolve((server.address() as AddressInfo).port),
      );
      servers.push(server);
    });
  after(() => {
    for (const server of servers) server.close();
  });
  const counting = (port: number): Check => ({
    ...common,
    kind: "counts",
    to: HERE,
    port,
    requests: 50,
  });

  it("counts: passes when every visit is counted once, whatever the count was before", async () => {
    let hits = 1_000;
    const port = await serve((_, response) => {
      hits += 1;
      response.end(`I have been seen ${hits} times`);
    });
    assert.deepEqual(await probe(counting(port)), {
      passed: true,
      actual: "50 different numbers from 1002 to 1051",
    });
  });

  it("counts: waits longer for a slow host", async function () {
    this.timeout(60_000);
    let hits = 0;
    const port = await serve((_, response) => {
      setTimeout(
        () => response.end(`seen ${++hits} times`),
        hits === 0 ? PAGE_TIMEOUT_SEC * 1_100 : 0,
      );
    });
    assert.ok((await probeOn(counting(port), hostSessions(), 3 * TIMEOUT_SEC)).passed);
  });

  it("counts: opens a new connection for each visit, so that none can be stale", async () => {
    let hits = 0;
    const ports = new Set<number | undefined>();
    const port = await serve((request, response) => {
      hits += 1;
      ports.add(request.socket.remotePort);
      response.end(`seen ${hits} times`);
    });
    for (const _ of [1, 2]) assert.equal((await probe(counting(port))).passed, true);
    assert.equal(ports.size, 102);
  });

  const answers: [
    string,
    (visit: number) => number | undefined,
    passed: boolean,
    visits: number,
  ][] = [
    ["two visits get the same number", (visit) => (visit === 7 ? 6 : visit), false, 51],
    ["some visits are counted twice", (visit) => visit + Math.floor(visit / 20), false, 157],
    ["all visits are counted twice", (visit) => 2 * visit, false, 151],
    ["one visit gets HTTP 500", (visit) => (visit === 7 ? undefined : visit), false, 51],
    ["every visit gets HTTP 500", () => undefined, false, 1],
    [
      "other clients cause a single jump in the count",
      (visit) => (visit < 20 ? visit : visit + 7),
      true,
      103,
    ],
  ];
  for (const [what, numberOf, ...expected] of answers) {
    it(`counts: ${expected[0] ? "passes" : "fails"} when ${what}`, async () => {
      let visits = 0;
      const port = await serve((_, response) => {
        visits += 1;
        response.writeHead(numberOf(visits) ? 200 : 500).end(`seen ${numberOf(visits)} times`);
      });
      assert.deepEqual([(await probe(counting(port))).passed, visits], expected);
    });
  }

  it("counts: passes while other clients keep increasing the counter", async () => {
    let hits = 0;
    const port = await serve((_, response) => {
      hits += hits === 6 ? 2 : 1;
      response.end(`seen ${hits} times`);
    });
    // Add two hits at a time. Exactly one extra hit between all of the probe's visits would look
    // like a counter that counts each visit twice.
    const others = setInterval(() => {
      hits += 2;
    }, 1);
    const found = await probe(counting(port)).finally(() => clearInterval(others));
    assert.match(found.actual, /^50 .* other visitors$/);
    assert.equal(found.passed, true);
  });

  describe("for many checks", () => {
    const { program } = fakeProgramsOnPath();

    it("run at most 8 at a time, and return results in the order of the checks", async () => {
      let visits = 0;
      const port = await serve((_, response) => {
        visits += 1;
        setTimeout(() => response.end("page"), (visits % 4) * 5);
      });
      program("docker", "");
      let now = 0;
      let most = 0;
      const begins = () => {
        now += 1;
        most = Math.max(most, now);
      };
      const ends = () => {
        now -= 1;
      };
      const checks = Array.from({ length: 30 }, (_, i): Check => {
        return {
          ...common,
          id: `8.4-${i}`,
          kind: "http",
          from: "host",
          to: HERE,
          port,
          expect: "page",
        };
      });
      const results = await verify({ checks, hosts: {} }, { observer: { begins, ends } });
      assert.deepEqual([results.map(({ check }) => check), most], [checks, 8]);
    });
  });
});

describe("the results of lab verify", () => {
  const check: Check = { ...common, kind: "published", container: "redis", expect: [] };
  const results = [
    { check, passed: true, actual: "nothing published", ms: 12 },
    {
      check: { ...check, row: "9.10", title: "it does more" },
      passed: false,
      actual: "0.0.0.0:6379->6379/tcp",
      ms: 3,
    },
  ];

  it("are printed as a table with one line per check", () => {
    const [, ...lines] = resultTable(results).split("\n");
    assert.deepEqual(
      lines.map((line) => line.split(/ {2,}/)),
      results.map(({ check, passed, actual }) => [
        check.row,
        passed ? "passed" : "FAILED",
        check.title,
        actual,
      ]),
    );
  });

  it("are printed as JSON with each check's id, title, result and duration", () => {
    assert.deepEqual(JSON.parse(resultJson(results))[0], {
      ...common,
      passed: true,
      actual: "nothing published",
      ms: 12,
    });
  });
});

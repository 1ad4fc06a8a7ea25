import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { run } from "../../../components/lib/util/run.ts";
import {
  connectCommand,
  type Endpoint,
  outcomeIn,
  ProbeFailure,
} from "../../../components/reachability/connect.ts";
import {
  type ExpectedReachability,
  ownEndpoints,
  type ReachabilityQuestion,
  routesOf,
  violationsOf,
} from "../../../components/reachability/expectation.ts";

const QUESTION = {
  from: { name: "proxy", addresses: { front: "172.30.1.2" }, published: [] },
  to: { name: "db", addresses: { back: "172.30.2.2" }, published: [] },
  port: 5432,
  visibleNetworks: ["back"],
  hostAddresses: ["172.30.1.1"],
  isOnHost: false,
};
const publishing = (address: string, inside = 5432) => ({
  ...QUESTION,
  to: { ...QUESTION.to, published: [{ address, port: 15_432, inside }] },
});
const ON_BOTH = {
  ...QUESTION,
  from: { ...QUESTION.from, addresses: { front: "172.30.1.2", back: "172.30.2.3" } },
};

/**
 * The ids of the breaches, if the sender reaches the addresses `open`, and the target listens on
 * the addresses `listening`.
 */
function judged(
  question: ReachabilityQuestion,
  expected: ExpectedReachability,
  open: string[],
  listening = ["172.30.2.2", "127.0.0.1"],
) {
  const lines = (label: string, endpoints: Endpoint[], answering: string[]) =>
    endpoints.map(
      ({ address, port }) =>
        `<dockernet:tcp> ${label} ${address} ${port} ${answering.includes(address) ? "open" : "silent"}`,
    );
  const printed = [
    ...lines("target", ownEndpoints(question), listening),
    ...lines("sender", routesOf(question), open),
  ];
  return violationsOf(question, expected, printed.join("\n")).map(({ id }) => id);
}

describe("an expectation between two containers", () => {
  it("holds if the port is open or blocked as expected", () => {
    assert.deepEqual(judged(ON_BOTH, "open", ["172.30.2.2"]), []);
    assert.deepEqual(judged(QUESTION, "blocked", []), []);
  });

  it("tells a missing network from a lost packet", () => {
    assert.deepEqual(judged(QUESTION, "open", []), ["no-shared-network"]);
    assert.deepEqual(judged(ON_BOTH, "open", []), ["packet-lost"]);
  });

  it("reports a shared network, a route and a published port as separate leaks", () => {
    const both = ["172.30.2.2", "172.30.1.1"];
    assert.deepEqual(judged(ON_BOTH, "blocked", ["172.30.2.2"]), ["leak-network"]);
    assert.deepEqual(judged(publishing("0.0.0.0"), "blocked", both), [
      "leak-route",
      "leak-published",
    ]);
  });

  it("does not count a port as blocked if the target does not listen there", () => {
    assert.deepEqual(judged(QUESTION, "blocked", [], []), ["listener-missing"]);
    assert.deepEqual(judged(QUESTION, "blocked", [], ["127.0.0.1"]), ["listener-address"]);
  });

  it("tries no address that may be a stranger's", () => {
    const addresses = (question: ReachabilityQuestion) =>
      routesOf(question).map(({ address }) => address);
    assert.deepEqual(addresses({ ...QUESTION, visibleNetworks: [] }), []);
    assert.deepEqual(addresses(publishing("127.0.0.1")), ["172.30.2.2"]);
    assert.deepEqual(addresses(publishing("0.0.0.0", 80)), ["172.30.2.2"]);
    assert.deepEqual(addresses({ ...publishing("127.0.0.1"), isOnHost: true }), [
      "172.30.2.2",
      "127.0.0.1",
    ]);
  });

  it("has no verdict if a probe has not run", () => {
    const onlyTarget = ownEndpoints(QUESTION).map(
      ({ address }) => `<dockernet:tcp> target ${address} 5432 open`,
    );
    for (const printed of ["", "docker: no such image", onlyTarget.join("\n")]) {
      assert.throws(() => violationsOf(QUESTION, "blocked", printed), ProbeFailure);
    }
  });
});

describe("the TCP probe", () => {
  const outcomesOf = async (endpoints: Endpoint[], env = {}) => {
    const [, ...args] = connectCommand("test", endpoints);
    const printed = await run("/bin/sh", args, { env });
    return endpoints.map((endpoint) => outcomeIn(printed, "test", endpoint));
  };

  it("tells an open port from a port that refuses", async () => {
    const server = createServer((socket) => socket.on("error", () => undefined).end()).listen(
      0,
      "127.0.0.1",
    );
    await once(server, "listening");
    try {
      const endpoints = [(server.address() as AddressInfo).port, 1].map((port) => ({
        address: "127.0.0.1",
        port,
      }));
      assert.deepEqual(await outcomesOf(endpoints), ["open", "refused"]);
    } finally {
      server.close();
    }
  });

  it("has no outcome where its programs are missing", () =>
    assert.rejects(
      outcomesOf([{ address: "127.0.0.1", port: 1 }], { PATH: "/nowhere" }),
      ProbeFailure,
    ));
});

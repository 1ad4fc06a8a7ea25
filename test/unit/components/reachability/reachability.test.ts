import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { run } from "../../../../components/internal/util/run.ts";
import {
  connectCommand,
  type Endpoint,
  outcomeIn,
  ProbeFailure,
} from "../../../../components/reachability/connect.ts";
import {
  type ExpectedReachability,
  isHiddenFromHost,
  ownEndpoints,
  type ReachabilityQuestion,
  routesOf,
  senderCommands,
} from "../../../../components/reachability/expectation.ts";
import { violationsOf } from "../../../../components/reachability/violations.ts";

const QUESTION = {
  from: { name: "proxy", addresses: { front: "172.30.1.2" }, published: [] },
  to: { name: "db", addresses: { back: "172.30.2.2" }, published: [] },
  port: 5432,
  visibleNetworks: ["back"],
  hiddenNetworks: [],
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
 * Returns the ids of the violated expectations, given that the sender reaches the addresses in
 * `open` and the target listens on the addresses in `listening`.
 */
function violationIds(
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

describe("a reachability expectation between two containers", () => {
  it("holds if the port is open or blocked as expected", () => {
    assert.deepEqual(violationIds(ON_BOTH, "open", ["172.30.2.2"]), []);
    assert.deepEqual(violationIds(QUESTION, "blocked", []), []);
  });

  it("distinguishes a missing shared network from a lost packet", () => {
    assert.deepEqual(violationIds(QUESTION, "open", []), ["no-shared-network"]);
    assert.deepEqual(violationIds(ON_BOTH, "open", []), ["packet-lost"]);
  });

  it("reports a shared network, a route and a published port as separate leaks", () => {
    const both = ["172.30.2.2", "172.30.1.1"];
    assert.deepEqual(violationIds(ON_BOTH, "blocked", ["172.30.2.2"]), ["leak-network"]);
    assert.deepEqual(violationIds(publishing("0.0.0.0"), "blocked", both), [
      "leak-route",
      "leak-published",
    ]);
  });

  it("does not count a port as blocked if the target is not listening on its network address", () => {
    assert.deepEqual(violationIds(QUESTION, "blocked", [], []), ["listener-missing"]);
    assert.deepEqual(violationIds(QUESTION, "blocked", [], ["127.0.0.1"]), ["listener-address"]);
  });

  it("tries no address that might belong to something other than the target", () => {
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

  it("checks the route first only for an address on a hidden network that the sender is not on", () => {
    const commandCount = (question: ReachabilityQuestion) =>
      senderCommands(question, routesOf(question), "id", "image").length;
    assert.equal(commandCount(QUESTION), 1);
    assert.equal(commandCount({ ...QUESTION, hiddenNetworks: ["back"] }), 2);
    assert.equal(commandCount({ ...ON_BOTH, hiddenNetworks: ["back"] }), 1);
  });

  it("counts overlays and bridges without a host address as hidden from the host", () => {
    const option = "com.docker.network.bridge";
    assert.ok(isHiddenFromHost("overlay", {}));
    assert.ok(isHiddenFromHost("bridge", { [`${option}.gateway_mode_ipv4`]: "isolated" }));
    assert.ok(isHiddenFromHost("bridge", { [`${option}.inhibit_ipv4`]: "true" }));
    assert.ok(!isHiddenFromHost("bridge", {}));
    assert.ok(!isHiddenFromHost("macvlan", {}));
  });

  it("throws ProbeFailure instead of giving a verdict if a probe's output is missing", () => {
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

  it("distinguishes an open port from a port that refuses connections", async () => {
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

  it("throws ProbeFailure if the programs that it needs are not on PATH", () =>
    assert.rejects(
      outcomesOf([{ address: "127.0.0.1", port: 1 }], { PATH: "/nowhere" }),
      ProbeFailure,
    ));
});

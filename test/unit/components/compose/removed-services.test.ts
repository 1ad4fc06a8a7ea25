import assert from "node:assert/strict";
import {
  followsEngine,
  parseSockets,
  portInUse,
  sharesAlias,
} from "../../../../components/compose/prove/expect/calls.ts";
import type { InspectedContainer } from "../../../../components/internal/util/inspected.ts";

const container = (IPAddress: string, Aliases: string[], NetworkID = "front") =>
  ({
    Mounts: [],
    NetworkSettings: { Networks: { front: { NetworkID, IPAddress, Aliases } } },
  }) as unknown as InspectedContainer;
const PROXY = container("10.0.0.2", ["proxy"]);
const WEB = container("10.0.0.3", ["web", "backend"]);

// The sockets as /proc/net/tcp has them: 10.0.0.2:40000, 10.0.0.3:8000 and 10.0.0.3:40000.
const [OF_PROXY, OF_WEB, FROM_WEB] = ["0200000A:9C40", "0300000A:1F40", "0300000A:9C40"];
const MAPPED = "0000000000000000FFFF0000";
const LISTENER = "00000000:1F40 00000000:0000 0A";
const table = (lines: readonly string[]) =>
  parseSockets(lines.map((line, index) => `   ${index}: ${line} 00000000:00000000`).join("\n"));

interface Sockets {
  readonly old?: string;
  readonly added?: string;
}

function portOf(ofProxy: Sockets, ofWeb: Sockets, proxy = PROXY) {
  const observed = (container: InspectedContainer, { old = "", added = "" }: Sockets) => ({
    container,
    before: table([LISTENER, old]),
    after: table([LISTENER, old, added]),
  });
  return portInUse(observed(proxy, ofProxy), observed(WEB, ofWeb));
}

describe("the connections of a proxy to a removed service", () => {
  for (const [what, ofProxy, ofWeb, port] of [
    ["a new connection that the proxy has closed", { added: `${OF_PROXY} ${OF_WEB} 06` }, {}, 8000],
    [
      "a new connection that the service has closed",
      {},
      { added: `${OF_WEB} ${OF_PROXY} 06` },
      8000,
    ],
    [
      "a new connection to an IPv6 socket",
      {},
      { added: `${MAPPED}${OF_WEB} ${MAPPED}${OF_PROXY} 06` },
      8000,
    ],
    ["an idle connection of a pool", { old: `${OF_PROXY} ${OF_WEB} 01` }, {}, 8000],
    ["a connection that was closed earlier", { old: `${OF_PROXY} ${OF_WEB} 06` }, {}],
    ["a connection of the proxy's predecessor", {}, { old: `${OF_WEB} ${OF_PROXY} 01` }],
    ["the service's own health check", {}, { added: "0100007F:1F40 0100007F:9C40 06" }],
    ["a connection that the service has opened", { added: `0200000A:1F40 ${FROM_WEB} 01` }, {}],
  ] as const) {
    it(`${port ? "count" : "do not count"} ${what}`, () => {
      assert.equal(portOf(ofProxy, ofWeb), port);
    });
  }

  it("do not count the same addresses on another host's bridge", () => {
    const elsewhere = container("10.0.0.2", [], "other");
    assert.equal(portOf({ old: `${OF_PROXY} ${OF_WEB} 01` }, {}, elsewhere), undefined);
  });

  it("prove nothing if a remaining service has the alias, or if the proxy follows the engine", () => {
    const successors = [["api"], ["api", "web"], ["backend"]].map((aliases) =>
      sharesAlias(WEB, container("10.0.0.4", aliases)),
    );
    assert.deepEqual(successors, [false, true, true]);
    const Mounts = [{ Type: "bind", Source: "/run/docker.sock", RW: true, Destination: "/s" }];
    assert.deepEqual([PROXY, { ...PROXY, Mounts }].map(followsEngine), [false, true]);
  });
});

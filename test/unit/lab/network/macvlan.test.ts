import assert from "node:assert/strict";
import type { Container } from "../../../../lab/hosts/containers.ts";
import { parseInterfaces } from "../../../../lab/hosts/interfaces.ts";
import type { Network } from "../../../../lab/hosts/networks.ts";
import type { HostSession } from "../../../../lab/hosts/session.ts";
import { driverOf } from "../../../../lab/network/drivers/drivers.ts";
import macvlan from "../../../../lab/verify/checks/kinds/macvlan.ts";
import { pathBetween } from "../../../../lab/verify/topology/paths.ts";
import { buildWithMocks } from "../../built.ts";

const UP = ["UP", "LOWER_UP"];
const MAC = "02:42:0a:01:02:81";
const info = (mode: string) => ({ info_kind: "macvlan", info_data: { mode } });
const parent = {
  ifindex: 4,
  ifname: "veth-lan",
  link_index: 2,
  flags: UP,
  address: "4a:f6:00:00:00:01",
  linkinfo: { info_kind: "veth" },
};
const eth0 = {
  ifindex: 9,
  ifname: "eth0",
  link_index: 4,
  flags: UP,
  address: MAC,
  linkinfo: info("bridge"),
  addr_info: [{ family: "inet", local: "10.1.2.129", prefixlen: 24 }],
};
const container = {
  name: "mac1",
  running: true,
  pid: 7,
  addresses: { "macvlan-net": "10.1.2.129" },
};

describe("a check of the kind macvlan", () => {
  const prove = async (inside: unknown) => {
    const session = {
      containers: async () => new Map([["mac1", container]]),
      readOrUndefined: async ([program]: readonly string[]) =>
        JSON.stringify(program === "nsenter" ? inside : [parent]),
    } as unknown as HostSession;
    const check = {
      kind: "macvlan",
      container: "mac1",
      parent: "veth-lan",
      expect: "bridge",
    } as const;
    const common = { id: "10.1-mac-mac1", row: "10.1", lab: "macvlan", title: "it does" };
    return macvlan.probe({ ...common, ...check }, () => session);
  };

  it("passes if eth0 has the expected parent and mode, and its own MAC address", async () => {
    assert.deepEqual(await prove([eth0]), {
      passed: true,
      actual: `eth0 has ${MAC}, mode bridge; its parent is veth-lan, which has 4a:f6:00:00:00:01`,
    });
  });

  const wrong: readonly (readonly [what: string, inside: readonly object[], actual: RegExp])[] = [
    ["a container without eth0", [{ ...eth0, ifname: "eth1" }], /^mac1 has no eth0$/],
    [
      "an eth0 that is a veth interface",
      [{ ...eth0, linkinfo: { info_kind: "veth" } }],
      /^eth0 is not a macvlan interface: its type is veth$/,
    ],
    ["an eth0 in the wrong mode", [{ ...eth0, linkinfo: info("private") }], /mode private/],
    [
      "an eth0 with its parent's MAC address",
      [{ ...eth0, address: parent.address }],
      /^eth0 has 4a:f6:00:00:00:01/,
    ],
    ["an eth0 on the wrong parent", [{ ...eth0, link_index: 5 }], /parent .*number 5\b/],
  ];
  for (const [what, inside, actual] of wrong) {
    it(`fails for ${what}`, async () => {
      const found = await prove(inside);
      assert.equal(found.passed, false);
      assert.match(found.actual, actual);
    });
  }
});

describe("the diagnosis of a container on a macvlan network", () => {
  const network = {
    name: "macvlan-net",
    driver: "macvlan",
    subnets: ["10.1.2.0/24"],
    options: { parent: "veth-lan", macvlan_mode: "bridge" },
  } as unknown as Network;
  const faults = (inside: readonly object[], outside: readonly object[] = [parent]) => {
    const own = parseInterfaces(JSON.stringify(inside));
    const others = parseInterfaces(JSON.stringify(outside));
    const wired = {
      container: container as unknown as Container,
      network,
      cables: [],
      inside: own,
      outside: others,
    };
    const found = driverOf(network).wiring?.({ name: "this host" } as never, wired);
    return Array.isArray(found) ? found : assert.fail();
  };
  const titles = (...args: Parameters<typeof faults>) => faults(...args).map(({ what }) => what);

  it("reports nothing for a correctly configured interface", () => {
    assert.deepEqual(faults([eth0]), []);
  });

  it("reports a container interface that is missing, down or in the wrong mode", () => {
    const [lost] = faults([]);
    assert.match(lost?.what ?? "", / mac1 .*no macvlan .* 10\.1\.2\.129 /);
    assert.equal(lost?.fix, "docker restart mac1");
    assert.match(titles([{ ...eth0, flags: [] }]).join(), /^eth0 in the container mac1 is down/);
    const [mode] = faults([{ ...eth0, linkinfo: info("private") }]);
    assert.match(mode?.what ?? "", /mode private.* macvlan-net .*mode bridge$/);
    assert.equal(
      mode?.fix,
      "nsenter --net --target 7 ip link set dev eth0 type macvlan mode bridge",
    );
  });

  it("reports a missing or down parent, and an extra macvlan interface on the host", () => {
    const other = { ifindex: 1, ifname: "lo", flags: UP };
    assert.match(titles([eth0], [other]).join("\n"), /^veth-lan\b.* macvlan-net\b.* not on .*$/);
    assert.match(titles([eth0], [{ ...parent, flags: [] }]).join(), /the parent of .*, is down$/);
    const shim = {
      ifindex: 6,
      ifname: "shim",
      link: "veth-lan",
      flags: UP,
      linkinfo: info("bridge"),
    };
    const [found] = faults([eth0], [parent, shim]);
    assert.match(found?.what ?? "", /^this host .* shim .* veth-lan/);
    assert.equal(found?.fix, "ip link delete shim");
  });
});

describe("the expected network paths in the macvlan lab", () => {
  const path = async (from: string, to: string) => {
    const { topology } = await buildWithMocks("practice", { labs: '["bridge","macvlan"]' });
    const { hops, blocked } = pathBetween(topology, from, to);
    return blocked ?? hops.map((hop) => hop.by).join("; ");
  };
  const apart = /not reach .* parent veth-lan/;
  const ways: readonly (readonly [from: string, to: string, way: RegExp])[] = [
    ["container:mac1", "container:mac2", /^macvlan interface on veth-lan; LAN of veth-lan$/],
    ["container:mac1", "namespace:lan", /^macvlan interface on veth-lan; LAN of veth-lan$/],
    ["namespace:lan", "container:mac1", /^macvlan interface on veth-lan; LAN of veth-lan$/],
    ["host:", "namespace:lan", /^veth pair to lan$/],
    ["host:", "container:mac1", apart],
    ["container:mac1", "host:", apart],
    ["container:test5", "container:mac1", apart],
    ["container:mac1", "container:test5", /^no route of mac1 leads to/],
  ];
  for (const [from, to, way] of ways)
    it(`finds the path from ${from} to ${to}, or the reason why there is none`, async () =>
      assert.match(await path(from, to), way));
});

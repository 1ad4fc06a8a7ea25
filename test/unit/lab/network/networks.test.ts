import assert from "node:assert/strict";
import type { Container } from "../../../../lab/hosts/containers.ts";
import { parseInterfaces } from "../../../../lab/hosts/interfaces.ts";
import type { Network } from "../../../../lab/hosts/networks.ts";
import type { HostSession } from "../../../../lab/hosts/session.ts";
import { driverOf } from "../../../../lab/network/drivers/drivers.ts";
import { cableFaults } from "../../../../lab/network/faults/cable.ts";
import { pathBetween } from "../../../../lab/verify/topology/paths.ts";

describe("an ipvlan network", () => {
  const flags = ["UP", "LOWER_UP"];
  const network = {
    name: "lan",
    driver: "ipvlan",
    subnets: ["10.1.2.0/24"],
    options: { parent: "eth1", ipvlan_mode: "l2" },
  } as unknown as Network;
  const container = { name: "a", pid: 7, addresses: { lan: "10.1.2.9" } } as unknown as Container;
  const eth0 = (mode: string) => ({
    ifindex: 9,
    ifname: "eth0",
    link_index: 4,
    flags,
    linkinfo: { info_kind: "ipvlan", info_data: { mode } },
    addr_info: [{ family: "inet", local: "10.1.2.9", prefixlen: 24 }],
  });
  const faults = (...inside: readonly object[]) => {
    const own = parseInterfaces(JSON.stringify(inside));
    const outside = parseInterfaces(JSON.stringify([{ ifindex: 4, ifname: "eth1", flags }]));
    const wired = { container, network, cables: [], inside: own, outside };
    const found = driverOf(network).wiring?.({ name: "this host" } as never, wired);
    return Array.isArray(found) ? found.map(({ id }) => id) : assert.fail();
  };

  it("has its own driver description, and reports a wrong mode or a missing interface", () => {
    assert.notEqual(driverOf(network).what, driverOf({ driver: "macvlan" }).what);
    assert.deepEqual(
      [faults(eth0("l2")), faults(eth0("l3")), faults()],
      [[], ["ipvlan-mode"], ["interface-missing"]],
    );
  });

  it("connects its containers to each other, but not to the host", () => {
    const node = (id: string, kind: "container" | "network", facts = {}) => ({
      id,
      kind,
      name: id,
      in: "host:",
      facts,
    });
    const link = (from: string, to: string, kind: "ipvlan" | "veth") => ({
      kind,
      from,
      to,
      facts: {},
    });
    const topology = {
      nodes: [
        { id: "host:", kind: "host" as const, name: "this host", facts: {} },
        node("lan", "network", { driver: "ipvlan", parent: "eth1" }),
        node("docker0", "network", { driver: "bridge" }),
        ...["a", "b", "c"].map((name) => node(name, "container")),
      ],
      links: [link("a", "lan", "ipvlan"), link("b", "lan", "ipvlan"), link("c", "docker0", "veth")],
    };
    assert.equal(pathBetween(topology, "a", "b").blocked, undefined);
    assert.match(pathBetween(topology, "host:", "a").blocked ?? "", /parent eth1/);
  });
});

describe("a container whose veth peer is not attached to a bridge", () => {
  const flags = ["UP", "LOWER_UP"];
  const veth = { flags, linkinfo: { info_kind: "veth" } };
  const address = [{ family: "inet", local: "10.1.2.9", prefixlen: 24 }];
  const inside = [
    { ...veth, ifindex: 2, ifname: "eth0", link_index: 9, link_netnsid: 0, addr_info: address },
  ];
  const outside = [
    { ...veth, ifindex: 9, ifname: "veth1", link_index: 2, link_netnsid: 1 },
    { flags, ifindex: 3, ifname: "br-1", linkinfo: { info_kind: "bridge" } },
  ];
  const container = {
    name: "a",
    pid: 7,
    addresses: { net: "10.1.2.9" },
    details: {},
  } as unknown as Container;

  for (const [driver, ids] of Object.entries({
    bridge: ["cable-unplugged"],
    overlay: [],
    "vendor/acme:latest": [],
  })) {
    it(`gets ${ids.join(", ") || "no finding"} if the network's driver is ${driver}`, async () => {
      const session = {
        networks: async () =>
          new Map([
            ["net", { id: "1", name: "net", driver, bridge: "br-1", subnets: ["10.1.2.0/24"] }],
          ]),
        readOrUndefined: async (command: string[]) =>
          JSON.stringify(command.includes("nsenter") ? inside : outside),
      } as unknown as HostSession;
      const faults = await cableFaults({ name: "b", on: "b", session }, container, undefined);
      assert.deepEqual(
        faults.map(({ id }) => id),
        ids,
      );
    });
  }
});

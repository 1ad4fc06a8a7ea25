import assert from "node:assert/strict";
import { readContainers } from "../../../../lab/hosts/containers.ts";
import { isUp, parseInterfaces, readInterfaces } from "../../../../lab/hosts/interfaces.ts";
import { readNetworks } from "../../../../lab/hosts/networks.ts";

/** Returns minimal `docker inspect` output for a container. `more` overrides top-level fields. */
const inspected = (more: object = {}) => ({
  Id: "c0ffee",
  Name: "/peer8",
  State: {
    Running: true,
    Paused: false,
    Pid: 4711,
    ExitCode: 0,
    Error: "",
    StartedAt: "1970-01-01T00:00:07.123456789Z",
  },
  Config: { Hostname: "c0ffee", Env: ["PATH=/bin"], Labels: null },
  HostConfig: { NetworkMode: "links-net", Links: null, ExtraHosts: null },
  NetworkSettings: {
    SandboxKey: "/var/run/docker/netns/c0ffee",
    Networks: {
      "links-net": { IPAddress: "172.20.0.3", Aliases: ["c0ffee"] },
      other: { IPAddress: "", Aliases: null },
    },
    Ports: { "80/tcp": [{ HostIp: "127.0.0.1", HostPort: "8080" }], "443/tcp": null },
  },
  ...more,
});

describe("parsing the output of docker and ip", () => {
  it("returns a container's state, addresses, ports and details from docker inspect", () => {
    const [container] = readContainers(JSON.stringify([inspected()]));
    const { details, ...rest } = container ?? assert.fail();
    assert.deepEqual(rest, {
      id: "c0ffee",
      name: "peer8",
      running: true,
      paused: false,
      pid: 4711,
      namespaceFile: "/var/run/docker/netns/c0ffee",
      health: "-",
      addresses: { "links-net": "172.20.0.3", other: "" },
      published: ["127.0.0.1:8080->80/tcp"],
      labels: {},
    });
    assert.deepEqual(details, {
      exitCode: 0,
      exposed: ["80/tcp", "443/tcp"],
      hostPorts: [],
      ipv6: [],
      isRestarting: false,
      restarts: 0,
      started: 7123,
      error: "",
      health: "",
      hostname: "c0ffee",
      networkMode: "links-net",
      links: new Map(),
      extraHosts: [],
      dns: [],
      hostsFile: "",
      resolverFile: "",
      macs: [],
      mounts: [],
      env: ["PATH=/bin"],
      aliases: { "links-net": ["c0ffee"], other: [] },
    });
  });

  it("takes Podman's empty health for no health check", () => {
    const State = { ...inspected().State, Health: { Status: "", Log: null } };
    const [container] = readContainers(JSON.stringify([inspected({ State })]));
    assert.equal(container?.health, "-");
  });

  it("returns a container's links by alias, and the output of its last health check", () => {
    const Log = [{ Output: "no\n" }, { Output: "connection refused\n" }];
    const State = {
      ...inspected().State,
      Running: false,
      ExitCode: 137,
      Health: { Status: "unhealthy", Log },
    };
    const HostConfig = {
      NetworkMode: "default",
      Links: ["/a-test7:/a-test8/test7"],
      ExtraHosts: ["db:10.0.0.9"],
    };
    const [container] = readContainers(JSON.stringify([inspected({ State, HostConfig })]));
    assert.equal(container?.health, "unhealthy");
    assert.equal(container.details.health, "connection refused");
    assert.equal(container.details.exitCode, 137);
    assert.deepEqual(container.details.links, new Map([["test7", "a-test7"]]));
    assert.deepEqual(container.details.extraHosts, ["db:10.0.0.9"]);
  });

  it("returns a network's IPv4 subnets, and its bridge name from the options or the id", () => {
    const network = {
      Id: "0123456789abcdef",
      Name: "demo",
      Driver: "bridge",
      IPAM: { Config: [{ Subnet: "fd00::/64", Gateway: "fd00::1" }, { Subnet: "10.1.0.0/24" }] },
      Options: null,
      Labels: null,
    };
    const named = { ...network, Options: { "com.docker.network.bridge.name": "docker0" } };
    const [one, other] = readNetworks(JSON.stringify([network, named]));
    assert.deepEqual([one?.bridge, other?.bridge], ["br-0123456789ab", "docker0"]);
    assert.deepEqual(
      [one?.subnets, one?.gateway, one?.internal],
      [["10.1.0.0/24"], undefined, false],
    );
  });

  it("returns the MAC, MTU and counters from ip link, and a VNI only for VXLAN", () => {
    const flags = ["BROADCAST", "UP"];
    const vxlan = {
      ifindex: 7,
      ifname: "vxlan0",
      flags,
      address: "4a:f6:00:00:00:01",
      mtu: 1450,
      linkinfo: { info_kind: "vxlan", info_data: { id: 257, port: 7777 } },
      stats64: { rx: { packets: 3 }, tx: { packets: 5 } },
    };
    const vlan = { ...vxlan, ifname: "v", linkinfo: { info_kind: "vlan", info_data: { id: 12 } } };
    const bridge = {
      ifindex: 8,
      ifname: "br0",
      flags,
      linkinfo: { info_kind: "bridge", info_data: { id: "8000.0" } },
    };
    const [first, second, third] = parseInterfaces(
      JSON.stringify([vxlan, vlan, bridge]),
      "ip link",
    );
    assert.deepEqual(first?.link, {
      mac: "4a:f6:00:00:00:01",
      mtu: 1450,
      vni: 257,
      tunnelPort: 7777,
      mode: undefined,
      rx: 3,
      tx: 5,
    });
    assert.deepEqual(
      [second?.link.vni, third?.link.vni, third?.addresses],
      [undefined, undefined, []],
    );
    assert.throws(() => parseInterfaces("x", "ip link"), /^Error: ip link .*"x"$/);
  });

  it("returns a parent and no veth peer for macvlan and ipvlan interfaces in any namespace", () => {
    const flags = ["UP", "LOWER_UP"];
    const macvlan = { info_kind: "macvlan", info_data: { mode: "bridge", flags: ["nopromisc"] } };
    const moved = { ifindex: 9, ifname: "eth0", link_index: 4, flags, linkinfo: macvlan };
    const parent = {
      ifindex: 4,
      ifname: "veth-lan",
      link_index: 2,
      flags,
      linkinfo: { info_kind: "veth" },
    };
    const shim = { ifindex: 5, ifname: "shim", link: "veth-lan", flags, linkinfo: macvlan };
    const ipvlan = { ...moved, ifname: "eth1", linkinfo: { info_kind: "ipvlan" } };
    const found = parseInterfaces(JSON.stringify([moved, parent, shim, ipvlan]));
    assert.deepEqual(
      found.map((each) => [each.peer, each.parent, each.link.mode]),
      [
        [undefined, 4, "bridge"],
        [2, undefined, undefined],
        [undefined, 4, "bridge"],
        [undefined, 4, undefined],
      ],
    );
  });

  it("returns an interface's IPv4 addresses, state, veth peer, bridge and alias", () => {
    const inet = (local: string, prefixlen: number) => ({
      family: local.includes(":") ? "inet6" : "inet",
      local,
      prefixlen,
    });
    const lo = { ifindex: 1, ifname: "lo", ifalias: "p/s", flags: ["UP", "LOWER_UP"] };
    const plug = {
      ifindex: 5,
      ifname: "veth1",
      link_index: 6,
      master: "br-1",
      flags: ["NO-CARRIER", "UP", "M-DOWN"],
    };
    const json = JSON.stringify([
      { ...lo, addr_info: [inet("127.0.0.1", 8), inet("::1", 128), inet("10.0.0.1", 24)] },
      plug,
      { ifname: "x", flags: ["M-DOWN"], addr_info: [inet("10.0.0.1", 24)] },
    ]);
    assert.deepEqual(
      [...readInterfaces(json)],
      [
        ["lo", "up 127.0.0.1/8 10.0.0.1/24"],
        ["veth1", "unplugged"],
        ["x", "down 10.0.0.1/24"],
      ],
    );
    const [loopback, veth] = parseInterfaces(json);
    assert.deepEqual([loopback?.alias, veth?.peer, veth?.master], ["p/s", 6, "br-1"]);
    for (const wrong of ['{"ifname":"lo"}', "1: lo: <LOOPBACK>"])
      assert.throws(() => readInterfaces(wrong));
  });

  it("counts a bridge without carrier as up, but not a veth end without carrier", () => {
    const bridge = { ifindex: 2, ifname: "br0", flags: ["UP"] };
    const cable = { ifindex: 3, ifname: "veth0", link_index: 9, flags: ["UP"] };
    const up = { ...cable, ifname: "veth1", flags: ["UP", "LOWER_UP"] };
    const down = { ...bridge, ifname: "br1", flags: [] };
    const all = parseInterfaces(JSON.stringify([bridge, cable, up, down]));
    assert.deepEqual(
      all.map((each) => isUp(each)),
      [true, false, true, false],
    );
  });
});

import assert from "node:assert/strict";
import { join } from "node:path";
import {
  DockerEngine,
  SwarmCluster,
  type SwarmClusterArgs,
  SwarmNetwork,
} from "../../../components/index.ts";
import { networkOf } from "../../../components/internal/util/cidr.ts";
import { quote } from "../../../components/internal/util/quote.ts";
import { ownLabHost } from "../../../stacks/environment/labHosts.ts";
import { ownHost } from "../../../stacks/settings/hosts.ts";
import { bundle } from "../../../toolchain/package/bundle.js";
import { eventually, naming } from "../../support/assertions.ts";
import { released } from "../../support/container/rig.ts";
import { bareHostsOfSuite, STRANGER } from "../../support/hosts/bareHosts.ts";
import { PINGS, pingsFromStranger, portsOpenToStranger } from "../../support/hosts/stranger.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { scratchFolder } from "../../support/workshop.ts";

const ALL = ["h1", "h2", "h3"];
const TARGET = { host: "h2", container: "on-h2", network: "demo" };

describe("the port guard of a swarm, on hosts with a public and a private interface", function () {
  this.timeout(900_000);
  const hosts = bareHostsOfSuite("trixie", { cloud: "two-interfaces" });
  let stack: TestStack;
  let addressOf: (name: string) => string;

  const on = (name: string, script: string) => hosts().on(name, script);
  const settingsOf = (name: string) =>
    hosts().settings.find((host) => host.name === name) ?? assert.fail(name);
  const privateAddress = (name: string) => settingsOf(name).address;
  const sshHost = (name: string) =>
    ownLabHost(ownHost({ ...settingsOf(name), slowness: 3, gone: false })).ssh;
  /** `roles` has the nodes in their order. */
  const swarm = (
    args: Partial<SwarmClusterArgs> = {},
    roles: Record<string, "manager" | "worker"> = { h1: "manager", h2: "worker" },
    components = { DockerEngine, SwarmCluster },
  ) => ({
    program: async () => {
      const dependsOn = ALL.map(
        (name) => new components.DockerEngine(name, { host: sshHost(name) }),
      );
      const nodes = Object.entries(roles).map(([nodeName, role]) => ({
        nodeName,
        host: sshHost(nodeName),
        address: addressOf(nodeName),
        role,
      }));
      if (nodes.length > 0) new components.SwarmCluster("swarm", { nodes, ...args }, { dependsOn });
    },
  });
  const off = swarm({ guardPorts: false });
  const up = async (options = swarm()) => (await stack.up(options)).stdout;
  const rules = (name: string) => on(name, "iptables -S; iptables -t mangle -S; ip6tables -S");
  const guarded = () =>
    Promise.all(["h1", "h2"].map(async (name) => (await rules(name)).includes("-guard")));
  const stranger = async () => ({
    pings: await pingsFromStranger(hosts(), TARGET),
    ports: await portsOpenToStranger(hosts(), "h1", [22, 2377, 7946]),
  });
  const isClosed = async () => assert.deepEqual(await stranger(), { pings: 0, ports: [22] });
  const pingsFromNeighbour = () =>
    pingsFromStranger(hosts(), TARGET, {
      send: (script) => on("h3", script),
      address: privateAddress("h2"),
    });
  const runContainer = (name: string) =>
    on(
      name,
      `docker run -d --init --restart always --name on-${name} --network demo ${hosts().registry.hostImages.tiny} sleep 1d`,
    );
  const reaches = (from: string, to: string) =>
    eventually(() => on(from, `docker exec on-${from} ping -c 1 -W 2 on-${to}`), 180_000, 1_000);

  async function addOverlay() {
    await on("h1", "docker network create --driver overlay --attachable --internal demo");
    for (const name of ["h1", "h2"]) await runContainer(name);
    await reaches("h1", "h2");
  }

  async function removeSwarm() {
    for (const name of ALL) await on(name, "docker ps -aq | xargs -r docker rm --force");
    await eventually(() => on("h1", "docker network rm demo"));
    await up(swarm({}, {}));
  }

  async function joinByHand() {
    const token = await on("h1", "docker swarm join-token --quiet worker");
    await on("h3", `docker swarm join --token ${token} ${addressOf("h1")}:2377`);
    await runContainer("h3");
    await reaches("h3", "h2");
  }

  async function leaveByHand() {
    await on("h3", "docker rm --force on-h3; docker swarm leave");
    await on("h1", "docker node rm --force h3");
  }

  before(async () => {
    await hosts().add();
    stack = await inlineStack("guard", "test", scratchFolder());
  });

  describe("with private addresses", () => {
    before(async () => {
      addressOf = privateAddress;
      await up(off);
      await addOverlay();
    });
    after(removeSwarm);

    it("lets a stranger's packets into an internal network while the guard is off", async () => {
      assert.deepEqual(await stranger(), { pings: PINGS, ports: [22, 2377, 7946] });
    });

    it("fails at the end for a member that arrives on another interface, until its route is right", async () => {
      const route = `${privateAddress("h1")} via ${hosts().sshAddress("h1")} src ${privateAddress("h2")}`;
      await on("h2", `ip route add ${route}`);
      await assert.rejects(up(), naming("guard-of-h1", "guard-of-h2", privateAddress("h2")));
      assert.deepEqual(await guarded(), [false, false]);
      await on("h2", `ip route delete ${route}`);
      await up();
      assert.deepEqual(await guarded(), [true, true]);
    });

    it("starts a stopped engine, and fails at the end, while other software uses 4789", async () => {
      await up(off);
      await on("h2", "ip link add theirs type vxlan id 7 dstport 4789");
      await assert.rejects(up(), naming("theirs"));
      assert.deepEqual(await guarded(), [true, false]);
      await on("h3", "systemctl stop docker.socket docker");
      naming("theirs")({ message: (await stack.preview(swarm())).stdout });
      await assert.rejects(up(), naming("theirs"));
      await on("h3", "systemctl is-active docker");
      await on("h2", "ip link delete theirs");
      assert.doesNotMatch(await up(), /theirs/);
      await isClosed();
      await unchanged({ stack }, swarm());
    });

    it("narrows the guard of 1.5.0 to the members, but never cuts a node that a person has joined", async () => {
      await up(off);
      await up(swarm({}, undefined, (await released("883979ca")) as never));
      assert.equal(await pingsFromNeighbour(), PINGS);
      await joinByHand();
      const cutsNode = naming(privateAddress("h3"), "peers");
      await assert.rejects(stack.preview(swarm()), cutsNode);
      await assert.rejects(up(), cutsNode);
      for (const name of ["h1", "h2"]) assert.match(await rules(name), /-s 10\.0\.0\.0\/8 /);

      const inRange = swarm({ peers: [networkOf(`${privateAddress("h3")}/24`)] });
      await up(inRange);
      for (const name of ["h1", "h2"]) assert.doesNotMatch(await rules(name), /-s 10\.0\.0\.0\/8 /);
      await reaches("h3", "h2");
      await unchanged({ stack }, inRange);
    });

    it("keeps that node when the roles are set again, and refuses to drop the node from peers", async () => {
      await up(swarm({ peers: [privateAddress("h3")], readyTimeoutSec: 90 }));
      assert.equal(await on("h1", "docker node inspect --format {{.Status.State}} h3"), "ready");
      await assert.rejects(stack.preview(swarm()), naming(privateAddress("h3"), "peers"));
      await leaveByHand();
      await up();
      await unchanged({ stack }, swarm());
    });

    it("drops the VXLAN of a machine in the private network that is in no swarm", async () => {
      await on("h3", "systemctl restart docker"); // A former node keeps its VXLAN socket.
      assert.equal(await pingsFromNeighbour(), 0);
      await isClosed();
    });

    it("drops the VXLAN that a container of another node sends with that node's address", async () => {
      await on(
        "h1",
        `docker run -d --init --name sender ${hosts().registry.hostImages.tiny} sleep 1d`,
      );
      const namespace = `/proc/${await on("h1", "docker inspect -f {{.State.Pid}} sender")}/ns/net`;
      const send = (script: string) =>
        on("h1", `nsenter --net=${namespace} sh -euc ${quote(script)}`);
      const pings = () =>
        pingsFromStranger(hosts(), TARGET, { send, address: privateAddress("h2") });
      assert.equal(await pings(), 0);
      await on("h1", "iptables -t mangle -F dockernet-guard");
      assert.equal(await pings(), PINGS);
      await on("h1", "docker rm --force sender; systemctl start dockernet-guard");
    });

    it("stays while a person's containers keep the swarm, until a stack takes the swarm over", async () => {
      await up(swarm({}, {}));
      await isClosed();
      await up();
      assert.doesNotMatch(await on("h2", "ls /var/lib/dockernet-guard"), /kept/);
      await isClosed();
    });

    it("is the cause that explain names for a stranger and a container, but not for a member", async () => {
      const file = join(scratchFolder(), "dockernet.cjs");
      await bundle(file);
      await hosts().copyTo("h1", file, "/opt/dockernet.cjs");
      await hosts().copyTo("h1", process.execPath, "/opt/node");
      await on(
        "h1",
        `docker run -d --init --name local ${hosts().registry.hostImages.tiny} sleep 1d`,
      );
      const faults = async (from: string, to: string) => {
        const printed = await on(
          "h1",
          `/opt/node /opt/dockernet.cjs explain ${from} ${to} --json || [ $? = 1 ]`,
        );
        return JSON.parse(printed).faults.map(({ id }: { id: string }) => id);
      };
      assert.deepEqual(await faults(STRANGER, "host:4789/udp"), ["port-guard"]);
      assert.deepEqual(await faults("local", `${privateAddress("h1")}:2377`), ["port-guard"]);
      assert.deepEqual(await faults("local", `${privateAddress("h2")}:7946`), ["port-guard"]);
      assert.deepEqual(await faults(privateAddress("h2"), "host:2377"), []);
    });

    it("closes the ports on IPv6, except for the loopback", async () => {
      for (const [index, name] of ["h1", "h3"].entries()) {
        await on(
          name,
          `sysctl -qw net.ipv6.conf.all.disable_ipv6=0
          device=$(ip -o address show to ${hosts().sshAddress(name)} | awk '{ print $2 }')
          ip address add 2001:db8::${index + 1}/64 dev $device nodad`,
        );
      }
      const connect = (from: string, port: number) =>
        on(from, `timeout 3 bash -c 'exec 3<>/dev/tcp/2001:db8::1/${port}'`);
      await eventually(() => connect("h3", 22));
      await connect("h1", 2377);
      await assert.rejects(connect("h3", 2377));
    });

    for (const fault of [
      "iptables -F INPUT",
      "ip6tables -F dockernet-guard",
      "iptables -t mangle -F dockernet-guard",
      "iptables -I dockernet-guard -j RETURN",
      "systemctl disable dockernet-guard",
      "rm -r /var/lib/dockernet-guard",
    ]) {
      it(`repairs ${fault} with one update`, async () => {
        const before = await rules("h2");
        await on("h2", fault);
        assert.match(await up(), /drift: .*\b1 updated/s);
        assert.equal(await rules("h2"), before);
        await on("h2", "systemctl is-enabled dockernet-guard");
      });
    }

    it("is back before the engine after a reboot", async () => {
      await Promise.all(
        ["h1", "h2"].map((name) =>
          hosts()
            .stop(name)
            .then(() => hosts().start(name)),
        ),
      );
      await reaches("h1", "h2");
      await isClosed();
      const time = async (unit: string, event: string) =>
        Number(
          await on("h2", `systemctl show --value -p ExecMain${event}TimestampMonotonic ${unit}`),
        );
      const guardedAt = await time("dockernet-guard", "Exit");
      assert.ok(guardedAt > 0 && guardedAt < (await time("docker", "Start")));
      await unchanged({ stack }, swarm());
    });

    // Each firewall accepts the cluster's ports from everybody. The kernel may lack the modules
    // for the settings that are turned off.
    const FIREWALLS = {
      ufw: {
        start: `sed -i s/^IPV6=.*/IPV6=no/ /etc/default/ufw; ufw logging off
          for port in 22 7946 4789; do ufw allow $port; done; ufw --force enable`,
        reload: "ufw reload",
        end: "ufw disable",
      },
      firewalld: {
        start: `sed -i s/^IPv6_rpfilter=.*/IPv6_rpfilter=no/ /etc/firewalld/firewalld.conf
          firewall-offline-cmd --add-service=docker-swarm; systemctl start dbus; systemctl restart firewalld`,
        reload: "systemctl restart firewalld; firewall-cmd --reload",
        end: "systemctl disable --now firewalld",
      },
      nftables: {
        start: "systemctl enable --now nftables",
        reload: "systemctl restart nftables; systemctl reload nftables",
        end: "systemctl disable nftables",
      },
    };
    for (const [firewall, { start, reload, end }] of Object.entries(FIREWALLS)) {
      it(`works beside ${firewall}, after a reboot and after a reload`, async () => {
        await on(
          "h2",
          `apt-get install -y --no-install-recommends ${firewall} >/dev/null\n${start}`,
        );
        await hosts().stop("h2");
        await hosts().start("h2");
        await reaches("h1", "h2");
        await isClosed();
        await on("h2", reload);
        await eventually(isClosed, 15_000);
        await on("h2", end);
      });
    }
  });

  describe("with a leading manager that one update exchanges for another host", () => {
    const nodes = (name: string) =>
      on(name, "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'");
    before(async () => {
      addressOf = privateAddress;
      await up(swarm({}, { h1: "manager", h2: "manager" }));
    });
    after(() => up(swarm({}, {})));

    async function exchange(leaver: string, stayer: string, names: string[], expected: string) {
      const next = swarm({}, Object.fromEntries(names.map((name) => [name, "manager" as const])));
      const swarmId = () => on(stayer, "docker info --format {{.Swarm.Cluster.ID}}");
      const before = await swarmId();
      assert.ok((await nodes(stayer)).includes(`${leaver} Ready Leader`));
      await up(next);
      assert.deepEqual([await nodes(stayer), await swarmId()], [expected, before]);
      assert.ok(!(await rules(stayer)).includes(`${privateAddress(leaver)}/32`));
      await unchanged({ stack }, next);
    }

    it("lets a new first manager join through the manager that stays", () =>
      exchange("h1", "h2", ["h3", "h2"], "h2 Ready Leader\nh3 Ready Reachable"));

    it("promotes a new further manager", () =>
      exchange("h2", "h3", ["h3", "h1"], "h1 Ready Reachable\nh3 Ready Leader"));
  });

  describe("with networks in the default pool that only the worker has", () => {
    const NETWORKS = ["10.0.0.13/24", "10.0.1.13/24"];
    const onWorker = (verb: string) =>
      on("h2", NETWORKS.map((each) => `ip address ${verb} ${each} dev eth0`).join("\n"));
    /** `overlays` has each overlay's `subnet`, by the overlay's name. */
    const declaring = (overlays: Record<string, string | undefined>, pools?: string[]) => ({
      program: async () => {
        const engines = ALL.map((name) => new DockerEngine(name, { host: sshHost(name) }));
        const nodeOf = (nodeName: string, role: "manager" | "worker") =>
          ({ nodeName, role, host: sshHost(nodeName), address: privateAddress(nodeName) }) as const;
        const nodes = [nodeOf("h1", "manager"), nodeOf("h2", "worker")];
        const { clusterId } = new SwarmCluster("swarm", { nodes, pools }, { dependsOn: engines });
        for (const [networkName, subnet] of Object.entries(overlays))
          new SwarmNetwork(networkName, { networkName, subnet, manager: sshHost("h1"), clusterId });
      },
    });
    const subnetsOf = async (names: string) => {
      const format = "'{{range .IPAM.Config}}{{.Subnet}}{{end}}'";
      return (await on("h1", `docker network inspect -f ${format} ${names}`)).split("\n").sort();
    };

    before(() => up(swarm({}, {})));
    afterEach(async () => {
      await onWorker("delete");
      await up(swarm({}, {}));
    });

    it("refuses overlapping pools, and gives two stacks without pools one swarm on a free pool", async () => {
      await onWorker("add");
      const overlapping = declaring({}, ["10.0.0.0/16"]);
      await assert.rejects(stack.preview(overlapping), naming("10.0.0.0/16", "10.0.0.0/24", "h2"));
      await assert.rejects(stack.up(overlapping), naming("10.0.0.0/16", "10.0.0.0/24", "h2"));

      const [dev, prod] = [declaring({ dev: undefined }), declaring({ prod: undefined })];
      const second = await inlineStack("guard", "prod", scratchFolder());
      await up(dev);
      await second.up(prod);
      const expected = ["10.61.0.0/24", "10.61.1.0/24", "10.61.2.0/24"];
      assert.deepEqual(await subnetsOf("ingress dev prod"), expected);
      await unchanged({ stack }, dev);
      await unchanged({ stack: second }, prod);
      await second.destroy();
      await up(dev);
    });

    it("keeps an existing swarm and overlay, and keeps new overlays clear of the worker's networks", async () => {
      const pools = ["10.0.0.0/16"];
      await up(declaring({ old: "10.0.200.0/24" }, pools));
      await on("h2", "ip address add 10.0.200.13/24 dev eth0");
      await onWorker("add");
      await unchanged({ stack }, declaring({ old: "10.0.200.0/24" }, pools));

      const moved = declaring({ old: "10.0.0.0/25" }, pools);
      await assert.rejects(stack.preview(moved), naming("10.0.0.0/25", "10.0.0.0/24", "h2"));
      await assert.rejects(stack.up(moved), naming("10.0.0.0/25", "10.0.0.0/24", "h2"));
      assert.deepEqual(await subnetsOf("old"), ["10.0.200.0/24"]);

      const grown = declaring({ old: "10.0.200.0/24", one: undefined, two: undefined }, pools);
      await up(grown);
      assert.deepEqual(await subnetsOf("one two"), ["10.0.2.0/24", "10.0.3.0/24"]);
      await on("h2", "ip address delete 10.0.200.13/24 dev eth0");
      await unchanged({ stack }, grown);
    });
  });

  describe("with public addresses", () => {
    before(async () => {
      addressOf = hosts().sshAddress;
      // The restart of nftables has flushed Docker's own rules.
      await on("h2", "systemctl restart docker");
    });

    it("refuses a new node that sends from an undeclared address", async () => {
      const device = `$(ip -o address show to ${addressOf("h2")} | awk '{ print $2 }')`;
      await on("h2", `ip address add 198.51.100.99/32 dev ${device}`);
      addressOf = (name) => (name === "h2" ? "198.51.100.99" : hosts().sshAddress(name));
      await assert.rejects(up(), naming(hosts().sshAddress("h2"), "guardPorts"));
      addressOf = hosts().sshAddress;
    });

    it("admits only the members", async () => {
      await up();
      await addOverlay();
      await isClosed();
    });

    it("admits a third host while the host is a member", async () => {
      await up(swarm({}, { h1: "manager", h2: "worker", h3: "manager" }));
      await runContainer("h3");
      await reaches("h3", "h2");
      await on("h3", "docker rm --force on-h3");
      // Two managers lose their quorum if the departing manager is shut out before its demotion.
      await up();
      assert.equal(await on("h1", "docker node ls --format {{.Hostname}}"), "h1\nh2");
      assert.ok(!(await rules("h1")).includes(addressOf("h3")));
      await isClosed();
      await unchanged({ stack }, swarm());
    });

    it("leaves the hosts open for a node that a person has joined, until peers lists the node", async () => {
      await up(off);
      await joinByHand();
      await assert.rejects(up(), naming(addressOf("h3"), "peers"));
      assert.deepEqual(await guarded(), [false, false]);
      await up(swarm({ peers: [addressOf("h3")] }));
      await isClosed();
      await reaches("h3", "h2");
      await leaveByHand();
    });

    it("leaves no rule or file behind", async () => {
      await removeSwarm();
      for (const name of ALL) {
        const files = await on(
          name,
          "find /etc/systemd /var/lib -maxdepth 3 -name '*dockernet-guard*'",
        );
        assert.doesNotMatch(files + (await rules(name)), /dockernet-guard/);
      }
    });
  });
});

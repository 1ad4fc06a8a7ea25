import assert from "node:assert/strict";
import type { PacketReport } from "../../../lab/commands/terminal/packets.ts";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { type Fixture, fixtureIn } from "../../support/explain/fixture.ts";
import { bringImages } from "../../support/images/bring.ts";
import { makeWorld, type World } from "../../support/world.ts";

/**
 * Each row has a command that causes a fault, the id of the expected finding, and three
 * `lab explain` queries (an object, a pair and a check) that must all report the finding. `$P` is
 * the environment's name prefix.
 */
const FAULTS = [
  ["sysctl -w net.ipv4.ip_forward=0", "ip-forward", "peer5", "peer5 outside", "4.3-ping-peer5"],
  ['ip link set "$(veth_of $P-peer6)" mtu 1000', "mtu", "peer6", "peer5 peer6", "4.2-peers"],
  ['ip link set "$(veth_of $P-peer6)" down', "interface-down", "peer6", "peer5 peer6", "4.2-peers"],
  [
    'inside $P-peer6 sh -c "ip -4 address flush eth0; ip address add $(address_of $P-peer6)/32 dev eth0"',
    "address-prefix",
    "peer6",
    "peer5 peer6",
    "4.2-peers",
  ],
  [
    "docker exec $P-peer5 sh -c 'echo nameserver 192.0.2.2 >/etc/resolv.conf'",
    "name-server",
    "peer5",
    "peer5 peer6",
    "4.2-name",
  ],
  [
    'nft "table inet mine { chain c { type filter hook forward priority -5; ip daddr $(address_of $P-test6) drop; }; }"',
    "firewall-rule",
    "test6",
    "test5 test6",
    "4.2-reach",
  ],
  [
    "lab drill $E --start invisible",
    "firewall-rule",
    "web-unpublished",
    "host web-unpublished",
    "6.1-ping",
  ],
] as const;

// These tests use a separate engine in isolated namespaces (a `World`), because IP forwarding and
// nftables rules affect the whole host.
describe("lab explain, capture and graph on an environment that was changed by hand", function () {
  this.timeout(400_000);
  let world: World;
  let lab: Environment;
  let fixture: Fixture;

  before(async () => {
    await bringImages(["box", "nginx"]);
    world = await makeWorld();
    lab = await makeEnvironment({
      labs: ["bridge", "links", "ports"],
      publishAddress: "0.0.0.0",
      ports: { port: 8080 },
    });
    fixture = fixtureIn(world, { ...lab.env, E: lab.name, P: `dockernet-${lab.name}` });
    await fixture.sh("pulumi up --yes --skip-preview -s $E; build_router; build_wan");
  });
  afterEach(() => fixture.sh("lab drill $E --stop"));
  after(() => {
    world?.remove();
    lab?.forget();
  });

  const captured = async (words: string): Promise<PacketReport["hops"]> =>
    JSON.parse(await fixture.sh(`lab capture $E ${words} --count 1 --json`)).hops;

  for (const [breaks, finding, ...questions] of FAULTS) {
    it(`reports ${finding} with the same working fix for each of: ${questions.join(", ")}`, async () => {
      await fixture.sh(breaks);
      const fixes = new Set<string>();
      for (const question of questions) fixes.add(await fixture.names(`$E ${question}`, finding));
      assert.equal(fixes.size, 1, [...fixes].join("\n"));
      await fixture.sh([...fixes].join());
      for (const question of questions) await fixture.isHealthy(`$E ${question}`);
    });
  }

  it("re-enables IP forwarding in `lab recover` without recreating containers", async () => {
    const before = await fixture.sh("docker ps --quiet; sysctl -qw net.ipv4.ip_forward=0");
    await fixture.sh("lab recover $E --yes");
    assert.equal(await fixture.sh("docker ps --quiet"), before);
  });

  it("shows the path through a manually connected network in explain, capture and graph", async () => {
    const id = (kind: string, base: string) => `${kind}:dockernet-${lab.name}-${base}`;
    await fixture.sh(await fixture.names("$E peer5 peer7", "network-unshared"));
    const { faults, lost } = await fixture.explain("$E peer5 peer7");
    // The packet arrives. The only finding is that the new connection is not in the Pulumi state.
    assert.deepEqual([faults.map((each) => each.id), lost], [["container-network"], undefined]);
    const start = id("container", "peer5");
    const rest = [id("network", "links-net"), id("container", "peer7")];
    assert.deepEqual(
      (await captured("peer5 peer7 --ping --filter icmp")).map(({ node }) => node),
      [start, ...rest],
    );
    const page = await fixture.sh("lab graph $E --live --format html || :");
    const { paths } = JSON.parse(/id="data">(.*?)<\/script>/.exec(page)?.[1] ?? "");
    const { steps, blocked } = paths[`${start} ${rest[1]}`];
    assert.deepEqual([steps.map(({ to }: { to: string }) => to), blocked], [rest, undefined]);
    assert.match(paths[`${id("container", "peer6")} ${rest[1]}`].blocked, /DROP|drop$/);
    await fixture.sh(faults[0]?.fix ?? "false");
  });

  it("captures a ping at each hop through a router between two namespaces", async () => {
    await fixture.isHealthy("$E left right");
    const hops = await captured("left right --ping --filter icmp");
    assert.deepEqual(
      hops.map(({ at }) => at),
      ["left eth0", "router to-left", "router to-right", "right eth0"],
    );
  });

  it("shows DNAT in a capture of a request from the outside host, and exits with 1 if no packet is captured", async () => {
    const { links } = (await lab.outputs()).topology;
    const host = links.find(({ to }) => to.endsWith("-outside"))?.facts.fromAddress?.split("/")[0];
    const curl = `nsenter --net --target $(pgrep -of '^socat TCP4-LISTEN:8080') curl --noproxy '*' -so /dev/null ${host}:8080`;
    for (const ends of ["outside web", "outside 8080", "8080 web"]) {
      const hops = await captured(`${ends} --filter tcp --run "${curl}"`);
      assert.deepEqual(
        hops.map(({ nat, destination }) => [nat, destination.split(":")[1]]),
        [
          [false, "8080"],
          [true, "80"],
          [false, "80"],
        ],
        ends,
      );
    }
    await assert.rejects(fixture.sh("lab capture $E outside web --filter udp --run true"), {
      code: 1,
    });
  });

  it("accepts reconnecting the container as a solution of the `deaf` drill, in both --check and --stop", async () => {
    const again =
      "docker network disconnect bridge $P-test6; docker network connect bridge $P-test6";
    for (const end of ["--check", "--stop"]) {
      assert.match(
        await fixture.sh(
          `lab drill $E --start deaf; ${again}; lab drill $E ${end}; lab verify $E --only bridge`,
        ),
        / 0 failed$/,
      );
    }
  });

  it("adds a drill's firewall rule without a comment that would give the drill away", async () => {
    assert.match(
      await fixture.sh("lab drill $E --start invisible; iptables -S OUTPUT"),
      /^-A OUTPUT -d \S+ -p icmp -j DROP$/m,
    );
  });
});

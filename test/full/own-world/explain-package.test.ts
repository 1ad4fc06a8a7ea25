import assert from "node:assert/strict";
import { chmodSync, copyFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { dropPolicyFindings } from "../../../components/host/firewall/foreignRules.ts";
import { readFirewall } from "../../../components/host/firewall/read.ts";
import { readFacts } from "../../../components/internal/shell/facts.ts";
import { VPN, WITH_CHECKED_ADVICE } from "../../support/explain/advice.ts";
import { type Cause, NO_TABLE, nft } from "../../support/explain/causes.ts";
import { type Fixture, fixtureIn } from "../../support/explain/fixture.ts";
import { itExplainsAndFixes } from "../../support/explain/mending.ts";
import { DOWNLOAD, ON_REAL_HOSTS, WIDE_UPLINK } from "../../support/explain/realHosts.ts";
import { ON_A_SERVER, SERVER, UNDER_FIREWALLD, UNDER_UFW } from "../../support/explain/servers.ts";
import {
  OF_A_STEADY_CLIENT,
  replacedUnder,
  STALE_FLOW,
  STEADY_QUESTION,
} from "../../support/explain/steadyClient.ts";
import { IN_A_VPN_TABLE } from "../../support/explain/vpnTables.ts";
import { bringImages } from "../../support/images/bring.ts";
import { buildTestImage } from "../../support/images/build.ts";
import { packedCommand } from "../../support/package/packed.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { makeWorld, type World } from "../../support/world.ts";

const AS_MEMBER =
  "setpriv --reuid 65534 --regid 65534 --groups $(stat -L -c %g /var/run/docker.sock) env HOME=/nonexistent";

describe("the dockernet command, bundled into one file for copying to a server", function () {
  this.timeout(300_000);
  let world: World;
  let fixture: Fixture;

  before(async () => {
    const [IMAGE, BOX] = await bringImages(["tiny", "box"]);
    const folder = scratchFolder();
    chmodSync(folder, 0o755);
    copyFileSync(process.execPath, join(folder, "node"));
    copyFileSync(await packedCommand(), join(folder, "dockernet"));
    const FIREWALLS = await buildTestImage("firewalls");
    world = await makeWorld();
    fixture = fixtureIn(world, { IMAGE, BOX, FIREWALLS }, `${folder}/node ${folder}/dockernet`);
    await fixture.sh(`build
      docker network create --subnet 172.30.3.0/24 --internal sealed
      docker network create --subnet 172.30.5.0/24 --opt com.docker.network.bridge.enable_icc=false apart
      docker network create --subnet 172.30.4.0/24 --ipv6 --subnet fd00:30::/64 six`);
  });
  after(() => world?.remove());

  function itMendsForAClient(causes: readonly Cause[]): void {
    for (const cause of causes)
      itExplainsAndFixes(() => fixture, { client: 'connects "$1" "$2"', ...cause });
  }

  itMendsForAClient(ON_REAL_HOSTS);
  itMendsForAClient(WITH_CHECKED_ADVICE);
  itMendsForAClient(IN_A_VPN_TABLE);

  it("reports a stale conntrack entry only to its steady UDP client, and as untested to other clients", async () => {
    await fixture.sh(STALE_FLOW);
    try {
      await fixture.finds(STEADY_QUESTION, "flow-stale");
      assert.match(await fixture.isHealthy("192.0.2.3 192.0.2.1:5140/udp"), /172\.30\.1\.77:514/);
    } finally {
      await fixture.sh("stop_steady_client");
    }
  });

  it("advises no route that bypasses a container's VPN if the target is public or unreachable from the host too", async () => {
    await fixture.sh(`start one front -; ${VPN}`);
    for (const target of ["203.0.113.9:80", "192.0.2.77:80"]) {
      assert.equal((await fixture.finds(`one ${target}`, "packet-lost")).fix, undefined);
    }
  });

  it("names no_proxy if the sender's proxy would get the requests for a neighbour", async () => {
    const proxy = "-e http_proxy=http://192.0.2.2:3128";
    await fixture.sh(`start two front 80; start one front - ${proxy} -e no_proxy=localhost`);
    for (const target of ["two", "two:80"])
      assert.match(await fixture.sh(`lab explain one ${target}`), /no_proxy/);
    await fixture.sh(`start one front - ${proxy} -e no_proxy=two`);
    assert.doesNotMatch(await fixture.sh("lab explain one two:80"), /no_proxy/);
  });

  it("does not take NAT rules that the host cannot list for flushed rules", async () => {
    const tools = scratchFolder();
    symlinkSync("/bin/false", join(tools, "iptables-legacy-save"));
    await fixture.sh(`start one front - --dns 192.0.2.77
      inside one sh -ec 'iptables-save -t nat | iptables-legacy-restore; nft flush ruleset'`);
    await fixture.finds("one example.test:80", "name-upstream", `env PATH="${tools}:$PATH"`);
  });

  it("blames no rule of Docker in tables that only nft can list", async () => {
    const inEachTable = (commands: string) =>
      fixture.sh(`for table in nat filter; do nft "${commands}"; done`);
    await fixture.sh("start one front - --dns 192.0.2.77; start two back 80 --ip 172.30.2.20");
    await inEachTable("add chain ip $table mine; add rule ip $table mine ct state new");
    try {
      assert.doesNotMatch(await fixture.sh("iptables-nft-save || true"), /^-A DOCKER/m);
      await fixture.finds("one example.test:80", "name-upstream");
      await fixture.finds("one 172.30.2.20:80", "network-unshared");
    } finally {
      await inEachTable("flush chain ip $table mine; delete chain ip $table mine");
    }
  });

  it("reports forwarded traffic as untested when a container acts as a NAT router", async () => {
    await fixture.sh("start one front -; start two front 80 --sysctl net.ipv4.ip_forward=1");
    assert.doesNotMatch(await fixture.isHealthy("one two:80"), /forwards/);
    await fixture.sh(
      "inside two iptables -t nat -A POSTROUTING -s 10.13.13.0/24 -o eth0 -j MASQUERADE",
    );
    assert.match(await fixture.isHealthy("one two:80"), /two forwards/);
    assert.match(await fixture.isHealthy("two db:5432"), /two forwards/);
  });

  it("has a doctor fix for a forward chain with a drop policy that allows outbound container traffic but no inbound traffic", async () => {
    const policies = async () =>
      dropPolicyFindings(
        readFirewall(readFacts(await fixture.sh(". components/host/firewall/read.sh; firewall"))) ??
          assert.fail(),
        {},
      );
    await fixture.sh(`start one back -; ${nft("forward", "counter", "drop")}`);
    try {
      await assert.rejects(fixture.sh("connects one 203.0.113.9:80"));
      await fixture.sh(`${(await policies())[0]?.fix}; connects one 203.0.113.9:80`);
      await assert.rejects(fixture.sh("connects 203.0.113.9 192.0.2.1:15432"));
      assert.deepEqual(await policies(), []);
    } finally {
      await fixture.sh(NO_TABLE);
    }
  });

  it("advises a fix that connects a container on network `none` to its target without giving it Internet access", async () => {
    await fixture.sh("start one none -; start two front 80");
    try {
      const { fix = "false" } = await fixture.finds("one two:80", "network-unshared");
      await fixture.sh(`${fix} && connects one two:80 && connects two 203.0.113.9:80`);
      await assert.rejects(fixture.sh("connects one 203.0.113.9:80"));
    } finally {
      await fixture.sh("docker rm -f one two; docker network rm one-two");
    }
  });

  it("gives a caution, not a fix that bypasses them, for a container's own resolver and for an egress proxy", async () => {
    await fixture.sh(`start one front -; docker exec one sh -c 'echo nameserver 127.0.0.1 >/etc/resolv.conf'
      start three front -; docker network connect sealed three; serve three download 3128
      start two sealed - -e http_proxy=http://user:secret@three:3128; docker exec two wget -qO /dev/null http://example.test/`);
    for (const [ask, id] of [
      ["one db:5432", "name-server"],
      ["two example.test:80", "network-internal"],
    ] as const) {
      await assert.rejects(fixture.sh(`connects ${ask}`));
      const { fix = ">", caution } = await fixture.finds(ask, id);
      assert.ok(caution);
      assert.doesNotMatch(fix, />|docker |secret/);
    }
    assert.match(await fixture.isHealthy("two http://example.test/"), /proxy/);
  });

  describe("reports no fault", () => {
    it("when the first name server is down and the second responds", async () => {
      for (const network of ["front", "bridge"]) {
        await fixture.sh(
          `start one ${network} - --dns 192.0.2.77 --dns 192.0.2.2; WAIT_SEC=20 connects one example.test:80`,
        );
        await fixture.isHealthy("one example.test:80");
      }
    });

    it("for an IPv6-only server, unless the client has no IPv6 route", async () => {
      await fixture.sh(
        'start one six -; start two six -; serve two ipv6-only 80; docker run --rm --network container:one "$BOX" bash -c "</dev/tcp/two/80"',
      );
      assert.match(await fixture.isHealthy("one two:80"), /IPv4/);
      await fixture.finds("app six.test:80", "ipv6-route");
    });

    it("for a small MTU when a firewall rule clamps the TCP MSS", async () => {
      const clamps = [
        [
          "iptables -t mangle -A FORWARD -p tcp --syn -j TCPMSS --clamp-mss-to-pmtu",
          "iptables -t mangle -F",
        ],
        [nft("forward", "tcp flags syn tcp option maxseg size set 1360"), NO_TABLE],
      ];
      for (const [clamp, undo] of clamps) {
        await fixture
          .sh(`start one front -; narrow_uplink; ${clamp}; ${DOWNLOAD}`)
          .then(() => fixture.isHealthy("one 198.51.100.34:80"))
          .finally(() => fixture.sh(`${WIDE_UPLINK}; ${undo}`));
      }
    });
  });

  it("sends no packet to an external client whose address is given as the source", async () => {
    const received = () => fixture.sh("ip netns exec wan nft list chain inet mine c");
    await fixture.sh(`ip netns exec wan ${nft("prerouting", "ip daddr 203.0.113.77 counter")}`);
    const before = await received();
    for (const target of ["host:15432", "db", "db:5432"])
      await fixture.isHealthy(`203.0.113.77 ${target}`);
    assert.equal(await received(), before);
  });

  it("lists what it did not test when it finds no fault, such as cached addresses and remote clients", async () => {
    await fixture.sh("start one front -; start two front 80");
    assert.match(await fixture.isHealthy("one two:80"), /resolver.*cached/);
    assert.doesNotMatch(await fixture.isHealthy("one db:5432"), /cached/);
    assert.match(await fixture.isHealthy("host localhost:15432"), /FROM/);
  });

  it("advises publishing with /udp when a UDP server's port is published as TCP, even if the query is for TCP", async () => {
    await fixture.sh("start one front - -p 5140:514; serve one udp 514");
    assert.match(await fixture.names("host 127.0.0.1:5140", "port-protocol"), /5140:514\/udp/);
  });

  it("diagnoses a source container that has exited or is in a crash loop from the container's configuration", async () => {
    await fixture.sh("service shop cache two front 6379");
    for (const policy of ["no", "always"]) {
      const crash = (network: string, target: string) =>
        fixture.sh(`docker rm -f one; docker run -d --name one --restart ${policy} --dns 192.0.2.2 --network ${network} "$IMAGE" nc ${target}
          until docker ps --all --filter name=one | grep -Eq '(Exited|Restarting) .1'; do sleep 0.1; done`);
      await crash("front", "localhost 6379");
      assert.equal(
        await fixture.names("one redis://localhost", "localhost"),
        "connect to cache:6379",
      );
      await crash("back", "cache 6379");
      await fixture.finds("one cache:6379", "network-unshared");
    }
    await fixture.sh("start one front -; docker kill one");
    await fixture.finds("one cache:6379", "container-stopped");
  });

  it("diagnoses simple causes without root, and otherwise prints a sudo command that omits the URL's password", async () => {
    await fixture.sh("start one bridge -; start two bridge 8081; start three front 127.0.0.1:80");
    const causes = {
      "app localhost:5432": "localhost",
      "one db:5432": "network-unshared",
      "one two:8081": "name-default-bridge",
      "app databse:5432": "name-unknown",
      "app three:80": "listener-address",
      "app db:15432": "listener-missing",
      "app host.docker.internal:7000": "name-host",
      "host localhost:8081": "port-unpublished",
    };
    for (const [ask, id] of Object.entries(causes)) await fixture.finds(ask, id, AS_MEMBER);
    const { code, faults, text } = await fixture.explain(
      "app postgres://me:secret@db/shop",
      AS_MEMBER,
    );
    assert.deepEqual([code, text.includes("secret")], [2, false], text);
    await fixture.sh(/^sudo (.*)/.exec(faults[0]?.fix ?? "")?.[1] ?? assert.fail(text));
  });

  it("captures packets between two containers, and at a single container", async () => {
    assert.match(await fixture.sh("lab capture api db --ping"), /echo reply/);
    assert.match(
      await fixture.sh("node lab/main.js capture db --run 'docker exec app nc db 5432'"),
      /SYN/,
    );
  });

  // This suite must run last, because its tests restart the engine and replace the firewall.
  describe("on a server", () => {
    before(() => fixture.sh(SERVER));
    itMendsForAClient(ON_A_SERVER);
    itMendsForAClient(OF_A_STEADY_CLIENT);

    it("reports no fault if a steady UDP client reaches a replaced container through docker-proxy", async () => {
      await fixture.sh(replacedUnder("ACCEPT"));
      try {
        await fixture.sh("steady_client_gets_replies");
        assert.doesNotMatch(await fixture.isHealthy(STEADY_QUESTION), /tracked/);
      } finally {
        await fixture.sh("stop_steady_client");
      }
    });

    it("reports an unknown name, not a need to restart, when the host's name server cannot resolve the name either", async () => {
      await fixture.sh(
        "use_name_server 192.0.2.3; start_with_hosts_servers one bridge; use_name_server 192.0.2.2",
      );
      await fixture.finds("one nowhere.test:5432", "name-unknown");
    });

    describe("with ufw enabled", () => {
      before(() => fixture.sh("ufw --force enable"));
      after(() => fixture.sh("ufw disable"));
      itMendsForAClient(UNDER_UFW);
    });

    describe("with firewalld running", () => {
      before(() => fixture.sh("start_firewalld"));
      itMendsForAClient(UNDER_FIREWALLD);
    });
  });
});

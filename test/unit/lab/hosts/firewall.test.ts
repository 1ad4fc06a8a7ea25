import assert from "node:assert/strict";
import {
  dropPolicyFindings,
  foreignRules,
  foreignRulesWithEffect,
} from "../../../../components/host/firewall/foreignRules.ts";
import type { Firewall } from "../../../../components/host/firewall/rules.ts";
import {
  mayHold,
  type PacketProperties,
  packetsBetween,
  rulePathsIn,
} from "../../../../components/host/firewall/ways.ts";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { readEngineSettings } from "../../../../lab/hosts/engineSettings.ts";
import {
  dnatRulesOfPort,
  formatMissingRules,
  isolationRulesOfBridge,
  masqueradeRuleOf,
  missingRulesOfEngine,
  missingRulesOfNetworks,
} from "../../../../lab/hosts/firewall/needed.ts";
import {
  bridgeNetwork,
  ENGINES,
  firewall,
  firewallIn,
  listedOnlyByNft,
  NETWORKS,
  recorded,
} from "./firewall/samples.ts";

const PACKETS = packetsBetween(["10.1.0.2", "10.2.0.2"], ["br-1", "br-2"]);
const HEAD = [
  "*filter",
  ":FORWARD DROP [0:0]",
  ":DOCKER-USER - [0:0]",
  "-A FORWARD -j DOCKER-USER",
];
const title = (...lines: string[]) =>
  foreignRules(firewall(...lines), PACKETS).map((each) => each.what);
/** Returns the line that read.sh prints for an nftables table that Docker did not create. */
const native = (policy: string, ...rules: readonly unknown[][]) => {
  const family = "inet";
  const table = "mine";
  const name = "forward";
  const chain = { chain: { family, table, name, hook: "forward", policy } };
  const listed = rules.map((expr, index) => ({
    rule: { family, table, chain: name, handle: index + 1, expr },
  }));
  return `rules.nftables ${JSON.stringify({ nftables: [chain, ...listed] })}`;
};
const from = (address: string) => ({
  match: { op: "==", left: { payload: { protocol: "ip", field: "saddr" } }, right: address },
});
const state = (...states: string[]) => ({
  match: { op: "in", left: { ct: { key: "state" } }, right: states },
});

const foreignLocalRules = (found: Firewall, packets: PacketProperties) =>
  foreignRulesWithEffect(found, packets, ["stops", "changes", "passes"], ["input", "output"]);

describe("the firewall rules of a Docker engine", () => {
  for (const engine of ENGINES) {
    describe(engine, () => {
      const found = firewallIn(...recorded(engine));

      it("reports no foreign rule and no missing rule for an unmodified firewall", () => {
        for (const failure of ["lost", "arrived", undefined] as const)
          assert.deepEqual(foreignRules(found, PACKETS, failure), []);
        assert.deepEqual(foreignLocalRules(found, PACKETS), []);
        assert.deepEqual(dropPolicyFindings(found, {}), []);
        assert.deepEqual(missingRulesOfNetworks(found, NETWORKS), []);
      });
      it("finds the rules for masquerading, bridge isolation and published ports", () => {
        assert.match(
          masqueradeRuleOf(found, "10.1.0.0/24")?.text ?? "",
          /10\.1\.0\.0\/24 .*masquerade|masquerade/i,
        );
        assert.match(masqueradeRuleOf(found, "10.1.0.0/24")?.text ?? "", /10\.1\.0\.0\/24/);
        assert.equal(masqueradeRuleOf(found, "10.3.0.0/24"), undefined);
        assert.ok(isolationRulesOfBridge(found, "br-1").length > 0);
        assert.deepEqual(dnatRulesOfPort(found, "8081"), []);
        assert.match(
          dnatRulesOfPort(found, "8080")
            .map(({ text }) => text)
            .join("\n"),
          /^[^\n]*dnat[^\n]*10\.1\.0\.2:80$/i,
        );
      });
      it("reports every rule as missing for a bridge that no rule mentions", () => {
        const lost = missingRulesOfNetworks(found, [
          ...NETWORKS,
          bridgeNetwork("n3", "br-3", "10.3.0.0/24"),
        ]);
        assert.match(
          formatMissingRules(lost),
          /n3 \(address translation, outbound traffic, isolation\)$/,
        );
      });
    });
  }

  for (const table of ["filter", "nat", "raw"] as const) {
    it(`reports no foreign rule and no missing rule if only nft can list the table ${table}`, () => {
      const found = firewallIn(...listedOnlyByNft(table));
      assert.ok(found.rules.some((rule) => rule.table === `ip ${table}`));
      assert.deepEqual(foreignRules(found, {}), []);
      assert.deepEqual(foreignLocalRules(found, {}), []);
      assert.deepEqual(missingRulesOfNetworks(found, NETWORKS), []);
    });
  }

  it("reports which rules each network lacks after a flush or the deletion of a rule", () => {
    const all = recorded("20.10");
    const kept = recorded("20.10").filter((line) => !line.startsWith("rules.nft -A "));
    const every = "address translation, outbound traffic, isolation";
    assert.equal(
      formatMissingRules(missingRulesOfNetworks(firewallIn(...kept), NETWORKS)),
      `bridge (${every}), n1 (${every}), n2 (${every})`,
    );
    const without = (part: string) =>
      formatMissingRules(
        missingRulesOfNetworks(firewallIn(...all.filter((line) => !line.includes(part))), NETWORKS),
      );
    assert.equal(without("-s 10.1.0.0/24"), "n1 (address translation)");
    assert.equal(without("-i br-1 ! -o br-1 -j ACCEPT"), "n1 (outbound traffic)");
    assert.equal(without("-A DOCKER-ISOLATION-STAGE-2 -o br-2"), "n2 (isolation)");
    // Without the jump from FORWARD, the isolation rules still exist but no packet reaches them.
    assert.equal(
      without("-A FORWARD -j DOCKER-ISOLATION"),
      "bridge (isolation), n1 (isolation), n2 (isolation)",
    );
  });
  it("reports missing rules for every network if Docker's nftables table was removed", () => {
    const empty = firewallIn(
      "iptables iptables v1.8.9 (nf_tables)",
      'rules.nftables {"nftables":[]}',
    );
    assert.equal(missingRulesOfNetworks(empty, NETWORKS).length, 3);
  });
  it("reports no missing rules if dockerd runs with --iptables=false", () => {
    const bare = firewall(...HEAD, ":DOCKER - [0:0]");
    const lost = (command: string) =>
      missingRulesOfEngine(bare, {
        ...readEngineSettings(readFacts(`dockerd 7 ${command}`)),
        networks: NETWORKS,
      }).length;
    assert.deepEqual(["dockerd", "dockerd --iptables=false"].map(lost), [3, 0]);
  });
  it("requires fewer rules for an internal, routed or non-masquerading network", () => {
    const bare = firewall(...HEAD, ":DOCKER - [0:0]");
    const network = (name: string, value: string, internal = false) =>
      bridgeNetwork("n", "br-n", "10.9.0.0/24", {
        internal,
        options: { [`com.docker.network.bridge.${name}`]: value },
      });
    assert.deepEqual(missingRulesOfNetworks(bare, [network("name", "br-n", true)]), []);
    assert.deepEqual(missingRulesOfNetworks(bare, [network("gateway_mode_ipv4", "routed")]), []);
    assert.equal(
      formatMissingRules(missingRulesOfNetworks(bare, [network("enable_ip_masquerade", "false")])),
      "n (outbound traffic)",
    );
  });
  it("reports no missing rules if the rules may be in nftables, which cannot be listed", () => {
    assert.deepEqual(
      missingRulesOfNetworks(firewall("*filter", ":FORWARD ACCEPT [0:0]"), NETWORKS),
      [],
    );
  });
});

describe("foreign firewall rules (rules that Docker did not add)", () => {
  it("are reported with their effect and the command that removes them", () => {
    const accept = "-A DOCKER-USER -p icmp -j ACCEPT";
    const [one] = foreignRules(firewall(...HEAD, accept, "-A FORWARD -o br-1 -j DOCKER"), PACKETS);
    assert.match(one?.what ?? "", /^iptables .*: -A DOCKER-USER -p icmp -j ACCEPT \(.*accepts/);
    assert.equal(one?.fix, "iptables -t filter -D DOCKER-USER -p icmp -j ACCEPT");
    const direct = [
      "*nat",
      ":POSTROUTING ACCEPT [0:0]",
      "-A POSTROUTING -s 10.1.0.2/32 -p tcp -j RETURN",
    ];
    assert.match(title(...direct).join(), /table nat .*RETURN \(.*source address/);
    const raw = ["*raw", ":PREROUTING ACCEPT [0:0]", "-A PREROUTING -s 10.1.0.2/32 -j DROP"];
    assert.match(title(...raw).join(), /^iptables .*table raw .*drops/);
    assert.match(
      title("*mangle", ":FORWARD ACCEPT [0:0]", "-A FORWARD -i br-1 -j DROP").join(),
      /table mangle .*drops/,
    );
    const legacy = firewallIn(
      "iptables x (nf_tables)",
      ...[...HEAD, "-A DOCKER-USER -s 10.1.0.2/32 -j DROP"].map((l) => `rules.legacy ${l}`),
    );
    assert.equal(
      foreignRules(legacy, PACKETS)[0]?.fix,
      "iptables-legacy -t filter -D DOCKER-USER -s 10.1.0.2/32 -j DROP",
    );
  });
  it("get no delete command as their fix if they also block unrelated traffic", () => {
    for (const condition of ["", "! -s 10.9.0.1/32 ", "-m conntrack --ctstate NEW "]) {
      const [found] = foreignRules(
        firewall(...HEAD, `-A DOCKER-USER ${condition}-j DROP`),
        PACKETS,
      );
      assert.doesNotMatch(found?.fix ?? assert.fail(condition), / -D /);
    }
  });
  it("include a rule for an address in the subnet, but not Docker's MASQUERADE rules", () => {
    const nat = ["*nat", ":POSTROUTING ACCEPT [0:0]"];
    const foreign = "-A POSTROUTING -s 10.1.0.9/32 -p tcp -j RETURN";
    const engines = [
      "-A POSTROUTING -s 10.1.0.0/24 ! -o br-1 -j MASQUERADE",
      "-A POSTROUTING -s 10.1.0.2/32 -d 10.1.0.2/32 -p tcp -m tcp --dport 80 -j MASQUERADE",
    ];
    const fixes = (...blocks: string[]) =>
      foreignRules(firewall(...nat, foreign, ...engines), packetsBetween(blocks, ["br-1"])).map(
        ({ fix }) => fix,
      );
    assert.deepEqual(fixes("10.1.0.0/24"), [`iptables -t nat ${foreign.replace("-A", "-D")}`]);
    assert.deepEqual(fixes("10.2.0.0/24", "10.1.0.8"), []);
  });
  it("include DROP rules on any interface of the path, but ACCEPT rules only on bridges", () => {
    const interfaces = ["br-1", "eth0"];
    const packets = { ...packetsBetween(["10.1.0.2"], ["br-1"]), in: interfaces, out: interfaces };
    const found = (condition: string) =>
      ["ACCEPT", "DROP"].map(
        (target) =>
          foreignRules(firewall(...HEAD, `-A DOCKER-USER ${condition} -j ${target}`), packets)
            .length,
      );
    assert.deepEqual(found("-i br-1"), [1, 1]);
    assert.deepEqual(found("-i br-1 -o br-1"), [1, 1]);
    assert.deepEqual(found("-i br-1 -o eth0"), [0, 1]);
    assert.deepEqual(found("-o eth0"), [0, 1]);
    assert.deepEqual(found("-o br-2"), [0, 0]);
  });
  it("are found in a custom chain only if the jump to that chain matches the packets", () => {
    const chain = (condition: string) =>
      title(
        ...HEAD,
        ":mine - [0:0]",
        `-A FORWARD ${condition} -j mine`,
        "-A mine -j REJECT --reject-with icmp-port-unreachable",
      );
    assert.match(chain("-i br-1").join(), /-A mine -j REJECT/);
    assert.deepEqual(chain("-i eth9"), []);
  });
  it("are ignored if they cannot affect the packets or come after Docker's ACCEPT", () => {
    const drop = "-A FORWARD -j REJECT --reject-with icmp-host-prohibited";
    const engines = "-A FORWARD -i br-1 ! -o br-1 -j ACCEPT";
    assert.equal(title(...HEAD, drop, engines).length, 1);
    assert.deepEqual(title(...HEAD, engines, drop), []);
    for (const none of [
      "-j LOG",
      "-m conntrack --ctstate INVALID -j DROP",
      '-m comment --comment "-s 10.1.0.2 -j DROP"',
    ])
      assert.deepEqual(title(...HEAD, `-A DOCKER-USER ${none}`, engines), [], none);
    assert.deepEqual(title(...HEAD, ":INPUT ACCEPT [0:0]", "-A INPUT -j DROP"), []);
  });
  it("are DROP rules if a packet was lost, and ACCEPT rules if it arrived unexpectedly", () => {
    const drop = firewall(...HEAD, "-A DOCKER-USER -j DROP");
    const accept = firewall(...HEAD, "-A DOCKER-USER -j ACCEPT");
    const count = (rules: typeof drop, failure: "lost" | "arrived") =>
      foreignRules(rules, PACKETS, failure).length;
    assert.deepEqual([count(drop, "lost"), count(drop, "arrived")], [1, 0]);
    assert.deepEqual([count(accept, "lost"), count(accept, "arrived")], [0, 1]);
  });
  for (const [text, yes] of [
    ["-j DROP", true],
    ["-s 10.1.0.0/24 -j DROP", true],
    ["-s 10.9.0.0/24 -j DROP", false],
    ["! -s 10.9.0.0/24 -j DROP", true],
    ["-i br-2 -j DROP", true],
    ["-i br-3 -j DROP", false],
    ["-i br+ -j DROP", true],
    ["-p icmp -j DROP", true],
    ["-p tcp -j DROP", false],
  ] as const) {
    it(`${yes ? "match" : "do not match"} a ping between the two bridges: ${text}`, () => {
      const way = rulePathsIn(firewall(...HEAD, `-A DOCKER-USER ${text}`)).at(-1);
      assert.equal(mayHold(way?.conditions ?? [], { ...PACKETS, protocol: ["icmp"] }), yes);
    });
  }
  it("are found in a custom nftables table, whether Docker uses iptables or nftables", () => {
    for (const engine of ENGINES) {
      const lines = recorded(engine).filter((line) => !line.startsWith("rules.nftables "));
      const [one] = foreignRules(
        firewallIn(...lines, native("accept", [from("10.1.0.2"), { drop: null }])),
        PACKETS,
      );
      assert.match(one?.what ?? "", /inet mine .*forward ip saddr 10\.1\.0\.2 drop/);
      assert.equal(one?.fix, "nft delete rule inet mine forward handle 1");
    }
    const harmless = native(
      "accept",
      [from("10.9.0.2"), { drop: null }],
      [state("invalid"), { drop: null }],
      [{ accept: null }],
    );
    assert.deepEqual(foreignRules(firewallIn("iptables x (nf_tables)", harmless), PACKETS), []);
  });
  it("include an nftables chain with a drop policy, unless a rule accepts the packets", () => {
    const policy = (...rules: unknown[][]) =>
      foreignRules(firewallIn("iptables x (nf_tables)", native("drop", ...rules)), PACKETS, "lost");
    const open = [state("established", "related"), { accept: null }];
    assert.deepEqual(
      policy(open)[0]?.fix?.split(" && "),
      [`meta iifname '"docker*"'`, `meta iifname '"br-*"'`, "ct state established,related"].map(
        (match) => `nft add rule inet mine forward ${match} accept`,
      ),
    );
    assert.deepEqual(policy(open, [from("10.1.0.0/24"), { accept: null }]), []);
  });
});

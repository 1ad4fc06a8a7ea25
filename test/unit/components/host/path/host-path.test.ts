import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { incomingFaults } from "../../../../../components/host/firewall/peers.ts";
import { readFirewall } from "../../../../../components/host/firewall/read.ts";
import { portFaults, testPort } from "../../../../../components/host/path/testPath.ts";
import { readFacts } from "../../../../../components/internal/shell/facts.ts";
import { UNTIL_BOOT } from "../../../../../components/internal/util/untilBoot.ts";
import { naming } from "../../../../support/assertions.ts";

const [SENDER, RECEIVER] = ["192.0.2.11", "192.0.2.12"];

const listing = (rules: string[] = [], policy = "ACCEPT", nftables: object[] = []) =>
  [
    "iptables iptables v1.8.9 (nf_tables)",
    ...["*filter", `:INPUT ${policy}`, ":OUTPUT ACCEPT", ...rules].map(
      (line) => `rules.nft ${line}`,
    ),
    `rules.nftables ${JSON.stringify({ nftables })}`,
  ].join("\n");

/** Tests a path between two simulated hosts. `arrived` counts other traffic too. */
function faultsOf(
  port: string,
  {
    arrived = 0,
    tcp = ["silent", "silent"],
    sends = true,
    there = listing(),
    here = listing(),
  } = {},
) {
  let count = 5000;
  const end = (name: string, address: string, rules: string) => ({
    name,
    address,
    async run(script: string) {
      if (/^arrivals \S+ \|/m.test(script)) return `arrivals ${count}`;
      if (/^device_with /m.test(script)) return `device eth0\n${rules}`;
      if (/^source_address /m.test(script)) return `${RECEIVER} source ${SENDER}`;
      if (!sends) return undefined;
      count += arrived;
      return `${RECEIVER} sent 200\n${RECEIVER} ${port} ${tcp.shift()}`;
    },
  });
  return portFaults(end("node1", SENDER, here), end("node2", RECEIVER, there), {
    port,
    use: "a test",
  });
}

describe("the test of the path between two hosts", () => {
  for (const [title, port, path] of [
    ["datagrams that arrive unanswered", "udp/4789", { arrived: 200 }],
    ["a busy receiver", "udp/4789", { arrived: 9000 }],
    ["a receiver without a count", "udp/4789", { arrived: Number.NaN }],
    ["datagrams that could not be sent", "udp/4789", { sends: false }],
    ["a connection that is slow once", "tcp/2377", { tcp: ["silent", "open"] }],
    ["a refusal without a rule", "tcp/2377", { tcp: ["refused"] }],
    ["a connection that could not be tried", "tcp/2377", { sends: false }],
  ] satisfies [string, string, object][])
    it(`stays silent about ${title}`, async () => assert.deepEqual(await faultsOf(port, path), []));

  for (const [type, listensOn] of [
    ["udp4", "127.0.0.1"],
    ["udp6", "::ffff:127.0.0.1"],
  ] as const)
    it(`reports no fault while a busy program leaves the datagrams of its ${type} socket unread`, async () => {
      const listener = createSocket(type).bind(0, listensOn);
      await once(listener, "listening");
      // The scripts run synchronously, so this process cannot read the socket in between.
      const loopback = {
        name: "busy",
        address: "127.0.0.1",
        run: async (input: string) => spawnSync("sh", { input, encoding: "utf8" }).stdout,
      };
      const needed = { port: `udp/${listener.address().port}`, use: "a test" };
      const { fate, faults } = await testPort(loopback, loopback, needed).finally(() =>
        listener.close(),
      );
      // Other traffic of this machine may raise the count.
      assert.match(fate, /^(unproven|arrived)$/);
      assert.deepEqual(faults, []);
    });

  it("counts again until a busy program has read its datagrams", async () => {
    const counts = ["arrivals 0", ...Array(4).fill("unread 1\narrivals 9"), "arrivals 100"];
    const sender = { name: "node1", address: SENDER, run: async () => `${RECEIVER} sent 100` };
    const receiver = { name: "node2", address: RECEIVER, run: async () => counts.shift() };
    const { fate } = await testPort(sender, receiver, { port: "udp/7946", use: "a test" });
    assert.equal(fate, "arrived");
  });

  for (const port of ["udp/4789", "tcp/2377"])
    it(`names both hosts and no command if ${port} is lost between the hosts`, async () => {
      const [fault, ...others] = await faultsOf(port, { arrived: 7 });
      assert.deepEqual([fault?.id, fault?.caution, others], ["peer-port", undefined, []]);
      naming(port, "node1", "node2")({ message: fault?.what ?? "" });
      naming(port, SENDER, RECEIVER)({ message: fault?.fix ?? "" });
      assert.doesNotMatch(fault?.fix ?? "", /iptables/);
    });

  const DROPPING = { family: "inet", table: "own", name: "in", hook: "input", policy: "drop" };
  for (const [title, path, fix] of [
    [
      "the receiver's policy",
      { there: listing([], "DROP") },
      /^on node2: iptables -I INPUT -s 192.0.2.11 /,
    ],
    [
      "ufw",
      { there: listing(["-A INPUT -j ufw-input", "-A ufw-input -i lo -j ACCEPT"], "DROP") },
      /^on node2: ufw /,
    ],
    [
      "a native policy",
      { there: listing([], "ACCEPT", [{ chain: DROPPING }]) },
      /^on node2: nft insert rule inet own in /,
    ],
    [
      "a rule of the sender",
      { here: listing(["-A OUTPUT -p udp -j DROP"]) },
      /^on node1: .* OUTPUT /,
    ],
  ] satisfies [string, object, RegExp][])
    it(`gives a command for the right host against ${title}`, async () => {
      assert.match((await faultsOf("udp/4789", path)).map((fault) => fault.fix).join(), fix);
    });

  it("says that an exception from a rule or a policy ends at the next boot, unless ufw keeps it", async () => {
    const lasts = async (there: string) =>
      (await faultsOf("udp/4789", { there })).map(({ caution }) => caution === UNTIL_BOOT.rule);
    const ufw = ["-A INPUT -j ufw-input", "-A ufw-input -i lo -j ACCEPT"];
    assert.deepEqual(
      await lasts(listing(["-A INPUT -j REJECT --reject-with icmp-host-prohibited"])),
      [true],
    );
    assert.deepEqual(await lasts(listing([], "DROP")), [true]);
    assert.deepEqual(await lasts(listing([], "ACCEPT", [{ chain: DROPPING }])), [true]);
    assert.deepEqual(await lasts(listing(ufw, "DROP")), [false]);
  });

  it("does not rule out the receiver's firewall without root", async () => {
    assert.match(
      (await faultsOf("udp/4789", { there: "" }))[0]?.caution ?? "",
      /on node2: iptables/,
    );
  });
});

describe("a native nftables rule in a table of iptables", () => {
  const place = { family: "ip", table: "filter" };
  const source = { payload: { protocol: "ip", field: "saddr" } };
  const dropping = (right: unknown, left = source, op = "==") => [
    { match: { op, left, right } },
    { drop: null },
  ];
  const firewallWith = (saved: string, expr: object[]) => {
    const set = { ...place, name: "banned", elem: ["192.0.2.77"] };
    const rule = { ...place, chain: "INPUT", handle: 7, expr };
    return (
      readFirewall(readFacts(listing([`-A INPUT${saved}`], "ACCEPT", [{ set }, { rule }]))) ??
      assert.fail()
    );
  };

  for (const [title, saved, expr, dropped] of [
    ["a named set", " -j DROP", dropping("@banned"), [true, false]],
    ["a negated set", " -j DROP", dropping("@banned", source, "!="), [false, true]],
    ["an anonymous set", " -j DROP", dropping({ set: ["192.0.2.77", "192.0.2.1"] }), [true, false]],
    [
      "a range",
      " -s 192.0.2.80/32 -j DROP",
      dropping({ range: ["192.0.2.70", "192.0.2.80"] }),
      [true, false],
    ],
    [
      "a set of ports",
      " -p tcp -j DROP",
      dropping({ set: [80, 443] }, { payload: { protocol: "tcp", field: "dport" } }),
      [false, false],
    ],
    [
      "a verdict map",
      "",
      [{ vmap: { key: source, data: { set: [["192.0.2.77", { drop: null }]] } } }],
      [true, false],
    ],
  ] satisfies [string, string, object[], boolean[]][])
    it(`keeps the condition of ${title}, which iptables-save leaves out`, () => {
      const drops = (peer: string) =>
        incomingFaults(firewallWith(saved, expr), {
          own: RECEIVER,
          device: "eth0",
          peer,
          port: "tcp/2377",
        }).length > 0;
      assert.deepEqual(["192.0.2.77", SENDER].map(drops), dropped);
    });

  it("does not take a comparison for an equality", () => {
    const [rule] = firewallWith(
      " -s 192.0.2.1/32 -j DROP",
      dropping("192.0.2.1", source, ">"),
    ).rules;
    assert.deepEqual([rule?.conditions, rule?.isExact], [[], false]);
  });
});

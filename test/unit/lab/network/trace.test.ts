import assert from "node:assert/strict";
import { readIptables } from "../../../../components/host/firewall/iptables.ts";
import { readFirewall } from "../../../../components/host/firewall/read.ts";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { parseTarget, targetInWords } from "../../../../lab/commands/explain/target.ts";
import { listensOnAddress, socketsIn } from "../../../../lab/hosts/listeners.ts";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import { lookUpRoute } from "../../../../lab/hosts/routeLookup.ts";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import { readDnsReply } from "../../../../lab/network/diagnosis/probes.ts";
import { packetsOf, translationAt } from "../../../../lab/network/trace/nat.ts";

const printing = (...lines: string[]) => openSession("host", async () => lines.join("\n"));

describe("route lookups that are batched into one ip process", () => {
  const lookUp = (count: number, ...lines: string[]) => {
    const netns = { host: { session: printing(...lines) }, enter: [] } as never;
    return Promise.all(Array.from({ length: count }, () => lookUpRoute(netns, "")));
  };
  const route = (dev: string) => JSON.stringify([{ dst: "10.0.0.1", dev }]);
  const failed = (line: number) => `RTNETLINK answers: error ${line}\nCommand failed -:${line}`;

  it("each get their own route or error", async () => {
    const answers = await lookUp(4, route("a"), route("b"), failed(1), failed(3));
    assert.deepEqual(
      answers.map((each) => ("error" in each ? each.error : each.dev)),
      ["error 1", "a", "error 3", "b"],
    );
  });

  it("throw a ProbeError instead of reporting no route if output is missing", async () => {
    await assert.rejects(lookUp(2, route("a")), ProbeError);
    await assert.rejects(lookUp(1, "sh: ip: not found"), ProbeError);
  });
});

describe("destination NAT on a packet's path", () => {
  const lines = [
    "*nat",
    ":PREROUTING ACCEPT [7:0]",
    ":DOCKER - [0:0]",
    "[3:180] -A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER",
    "[0:0] -A DOCKER -i docker0 -j RETURN",
    "[2:120] -A DOCKER -p tcp -m tcp --dport 8080 -j DNAT --to-destination 172.17.0.2:80",
  ];
  const firewall = { ...readIptables(lines, "nft", "iptables"), hasNftables: true };
  const translated = (device: string, type: string, port: number) => {
    const packets = {
      ...packetsOf({ protocol: "tcp", destination: "192.0.2.1", port }),
      in: [device],
      destinationType: [type],
    };
    const found = translationAt(firewall, "prerouting", packets);
    return found && [found.address, found.port, found.rule.packets];
  };

  it("translates a published host port to the container's address and port", () =>
    assert.deepEqual(translated("eth0", "local", 8080), ["172.17.0.2", 80, 2]));

  it("does not translate other ports, other hosts or packets that match a RETURN rule", () => {
    const others = [
      translated("eth0", "local", 80),
      translated("eth0", "unicast", 8080),
      translated("docker0", "local", 8080),
    ];
    assert.deepEqual(others, [undefined, undefined, undefined]);
  });

  it("prefers a native redirect only if its chain has a lower priority than Docker's, or the same and is newer", () => {
    const portWith = (prio: number, isNewer: boolean) => {
      const chain = { family: "ip", type: "nat", hook: "prerouting", policy: "accept" };
      const ofDocker = [{ chain: { ...chain, table: "nat", name: "PREROUTING", prio: -100 } }];
      const expr = [{ redirect: { port: 7000 } }];
      const native = [
        { chain: { ...chain, table: "mine", name: "c", prio } },
        { rule: { family: "ip", table: "mine", chain: "c", handle: 2, expr } },
      ];
      const nftables = isNewer ? [...ofDocker, ...native] : [...native, ...ofDocker];
      const facts = [
        "iptables nf_tables",
        ...lines.map((line) => `rules.nft ${line}`),
        `rules.nftables ${JSON.stringify({ nftables })}`,
      ];
      const packets = packetsOf({ protocol: "tcp", destination: "192.0.2.1", port: 8080 });
      return translationAt(readFirewall(readFacts(facts.join("\n"))), "prerouting", packets)?.port;
    };
    assert.deepEqual(
      [portWith(-110, false), portWith(-100, true), portWith(-100, false), portWith(-90, true)],
      [7000, 7000, 80, 80],
    );
  });
});

describe("parsing the inputs of a connection diagnosis", () => {
  it("treats a socket as reachable unless bound to another address or only to IPv6", async () => {
    const bound = ["0.0.0.0", "*", "[::ffff:10.0.0.2]", "10.0.0.2%eth0", "[::]", "127.0.0.1"];
    const sockets = await socketsIn(
      printing(...bound.map((address) => `LISTEN 0 9 ${address}:80 *:*`)),
    );
    assert.deepEqual(
      sockets.map((each) => listensOnAddress(each, "10.0.0.2")),
      [true, true, true, true, false, false],
    );
  });

  it("treats NXDOMAIN as an unknown name, but not SERVFAIL or a truncated reply", () => {
    const addresses = (hex: string) => readDnsReply(Buffer.from(hex, "hex")).addresses;
    assert.deepEqual(
      ["000181830000000000000000", "000181820000000000000000", "00"].map(addresses),
      [[], undefined, undefined],
    );
  });

  it("accepts a URL as a target, and never prints the URL's password", () => {
    const texts = [
      "postgresql+psycopg://me:p@ss@db/shop",
      "jdbc:mysql://db:3307/a?b",
      "https://[0::1]/",
      "dns:53/udp",
    ];
    assert.deepEqual(
      texts.map((text) => targetInWords(parseTarget(text))),
      ["postgresql://db:5432", "mysql://db:3307", "https://[::1]:443", "dns:53/udp"],
    );
    assert.throws(
      () => parseTarget("redis://me:sec/ret@db"),
      ({ message }) => !message.includes("sec"),
    );
  });

  it("accepts NAME:PORT as a target, and refuses a malformed name or port", () => {
    assert.deepEqual(parseTarget("my_db.local:5432"), { name: "my_db.local", port: 5432 });
    for (const text of ["", "-f", "a..b", "db:", "db:65536", "$(id)", "x".repeat(64)])
      assert.throws(() => parseTarget(text));
  });
});

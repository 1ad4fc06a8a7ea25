import assert from "node:assert/strict";
import { managerOf } from "../../../../components/host/firewall/managers.ts";
import { peerFaults } from "../../../../components/host/firewall/peers.ts";
import type { Firewall } from "../../../../components/host/firewall/rules.ts";
import { firewall, firewallIn, managed } from "./firewall/samples.ts";

const fixes = (found: Firewall, peer: string, port: string) =>
  peerFaults(found, { own: "10.0.0.11", device: "eth0", peer, port }).map(({ fix }) => fix);
const input = (policy: string, ...rules: string[]) =>
  firewall("*filter", `:INPUT ${policy} [0:0]`, ...rules.map((each) => `-A INPUT ${each}`));

describe("the firewall diagnosis for traffic from a peer host", () => {
  const RICH =
    "--add-rich-rule='rule family=ipv4 source address=10.0.0.13 port port=2379 protocol=tcp accept'";
  const COMMANDS = {
    ufw: "ufw prepend allow from 10.0.0.13 to any port 2379 proto tcp",
    firewalld: `firewall-cmd ${RICH} && firewall-cmd --permanent ${RICH}`,
  };

  for (const manager of ["ufw", "firewalld"] as const) {
    const found = firewallIn(...managed(manager));

    it(`suggests a ${manager} command that opens a blocked port for the peer only`, () => {
      assert.equal(managerOf(found), manager);
      assert.deepEqual(fixes(found, "10.0.0.13", "tcp/2379"), [COMMANDS[manager]]);
      assert.equal(fixes(found, "10.0.0.12", "udp/4789").length, 1);
    });

    it(`reports no fault for a port that ${manager} has opened`, () => {
      assert.deepEqual(
        [...fixes(found, "10.0.0.12", "tcp/2379"), ...fixes(found, "10.0.0.13", "tcp/22")],
        [],
      );
    });
  }

  it("detects no firewall manager if a disabled ufw has left its chains behind", () => {
    assert.equal(
      managerOf(firewall("*filter", ":ufw-before-input - [0:0]", "-A INPUT -j ufw-before-input")),
      undefined,
    );
  });

  it("suggests an ACCEPT rule for the peer only if the INPUT policy is DROP", () => {
    assert.deepEqual(fixes(input("DROP"), "10.0.0.12", "tcp/2379"), [
      "iptables -I INPUT -s 10.0.0.12 -p tcp --dport 2379 -j ACCEPT",
    ]);
  });

  it("blames dockernet's guard only for a peer that the guard does not admit", () => {
    const guarded = firewall(
      "*filter",
      ":INPUT ACCEPT [0:0]",
      "-A INPUT -j dockernet-guard",
      "-A dockernet-guard -i lo -j RETURN",
      "-A dockernet-guard -p tcp -m conntrack --ctdir REPLY -j RETURN",
      "-A dockernet-guard -s 10.0.0.0/8 -d 10.0.0.11/32 -m addrtype --dst-type LOCAL --limit-iface-in -j RETURN",
      "-A dockernet-guard -p tcp -m tcp --dport 2377 -j DROP",
    );
    const ids = (peer: string, port: string) =>
      peerFaults(guarded, { own: "10.0.0.11", device: "eth0", peer, port }).map(({ id }) => id);
    assert.deepEqual(ids("10.0.0.12", "tcp/2377"), []);
    assert.deepEqual(ids("198.51.100.7", "tcp/2379"), []);
    assert.deepEqual(ids("198.51.100.7", "tcp/2377"), ["port-guard"]);
  });

  it("blames only the first DROP rule that the peer's packet reaches", () => {
    const drop = "-p tcp -m tcp --dport 2379 -j DROP";
    const all = "-j DROP";
    const blamed = (...rules: string[]) =>
      fixes(input("ACCEPT", ...rules), "10.0.0.12", "tcp/2379");
    assert.deepEqual(blamed("-s 10.0.0.0/24 -j ACCEPT", drop), []);
    assert.deepEqual(blamed("-s 10.0.1.0/24 -j ACCEPT", drop, all), [
      "iptables-nft -t filter -I INPUT -s 10.0.0.12 -d 10.0.0.11 -p tcp --dport 2379 -j ACCEPT",
    ]);
    const aimed = `-s 10.0.0.12/32 ${drop}`;
    assert.deepEqual(blamed(aimed, all), [`iptables -t filter -D INPUT ${aimed}`]);
  });
});

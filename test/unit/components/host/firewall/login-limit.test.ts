import assert from "node:assert/strict";
import { readIptables } from "../../../../../components/host/firewall/iptables.ts";
import { loginLimit } from "../../../../../components/host/firewall/loginLimit.ts";
import type { Level } from "../../../../../components/internal/util/finding.ts";
import { UFW_LIMIT } from "../../../../support/hosts/ufwLimit.ts";

const LOGIN = { client: "192.0.2.1", server: "192.0.2.11", port: "22" };
const SSH = "-p tcp -m tcp --dport 22";

const ufwAfter = (rule: string) => [
  "*filter",
  `-A ufw-user-input ${rule} ${SSH} -j ACCEPT`,
  ...UFW_LIMIT,
];
const own = (rule: string) => ["*filter", ":INPUT DROP [0:0]", `-A INPUT ${SSH} ${rule}`];

const CASES: readonly [what: string, rules: readonly string[], level?: Level][] = [
  ["ufw limit ssh", UFW_LIMIT, "problem"],
  ["ufw limit on another port", UFW_LIMIT.map((line) => line.replace("--dport 22", "--dport 80"))],
  ["ufw that exempts the client's subnet", ufwAfter("-s 192.0.2.0/24")],
  ["ufw that exempts another client", ufwAfter("-s 192.0.2.2/32"), "problem"],
  ["ufw that exempts an interface", ufwAfter("-i wg0"), "warning"],
  ["a custom iptables rate limit", own("-m limit --limit 3/min -j ACCEPT"), "warning"],
  ["a rate limit on a LOG rule", own("-m limit --limit 3/min -j LOG")],
];

describe("the detection of a firewall rate limit on SSH connections", () => {
  for (const [what, rules, level] of CASES) {
    it(`reports ${level ? `a ${level}` : "nothing"} for ${what}`, () => {
      const firewall = { ...readIptables(rules, "nft", "iptables"), hasNftables: false };
      assert.equal(loginLimit(firewall, LOGIN)?.level, level);
    });
  }
});

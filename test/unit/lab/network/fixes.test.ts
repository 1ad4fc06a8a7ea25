import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import ts from "typescript";
import { allowTrafficCommand } from "../../../../components/host/firewall/admit.ts";
import { dropPolicyFindings } from "../../../../components/host/firewall/foreignRules.ts";
import { readNftables } from "../../../../components/host/firewall/nftables.ts";
import type { Rule } from "../../../../components/host/firewall/rules.ts";
import {
  type Finding,
  problem,
  withHostInFixes,
} from "../../../../components/internal/util/finding.ts";
import { printable } from "../../../../components/internal/util/printable.ts";
import { type Shell, sh } from "../../../../components/internal/util/shell.ts";
import { labelled } from "../../../../lab/commands/terminal/table.ts";
import { engineRestartAdvice } from "../../../../lab/hosts/engineSettings.ts";
import { commandIn } from "../../../../lab/hosts/netns.ts";
import { downLinks } from "../../../../lab/network/diagnosis/causes/links.ts";
import { sharedNetworkAdvice } from "../../../../lab/network/diagnosis/causes/networks.ts";
import { wrongRoutes } from "../../../../lab/network/diagnosis/causes/routes.ts";
import { bridgeFaults } from "../../../../lab/network/drivers/bridge.ts";
import { interfaceDown } from "../../../../lab/network/faults/interfaceDown.ts";
import { foreignInterfaces, foreignObject } from "../../../../lab/verify/findings/foreign.ts";
import { PROJECT } from "../../../../toolchain/environment.ts";
import { fakePrograms } from "../../fakes.ts";
import { bridgeNetwork, firewall } from "../hosts/firewall/samples.ts";

const PIECES = [
  "$(touch M)",
  "`touch M`",
  "; touch M",
  " && ",
  "costs $5",
  "!!",
  "{a,b}",
  "%s",
  "\n-A INPUT -j DROP",
  "-j",
  ..."'\"\\ \t\r\n\x1b\x03\x7f\u202e\u2028é😀*~#|>=-a1",
];
const textsOf = (pieces: readonly string[], numRuns: number): string[] =>
  fc.sample(fc.string({ unit: fc.constantFrom(...pieces), minLength: 2, maxLength: 8 }), {
    seed: 1,
    numRuns,
  });
const TEXTS = [...PIECES, ...textsOf(PIECES, 30)];

/**
 * Parses an iptables-save DROP rule with the given options, and asserts that exactly one rule
 * results.
 */
function ruleWith(options: string): Rule {
  const [rule, ...more] = firewall(
    "*filter",
    ...`[1:1] -A INPUT ${options} -j DROP`.split("\n"),
    "COMMIT",
  ).rules;
  assert.deepEqual([rule?.target, more], ["DROP", []]);
  return rule ?? assert.fail();
}
const commented = (text: string): Rule =>
  ruleWith(`-m comment --comment "${text.replace(/["'\\]/g, "\\$&")}"`);

const fixOf = ([finding]: readonly Finding[]): string => finding?.fix ?? assert.fail("no fix");
const netnsOf = (name: string, more: object = {}) =>
  ({ name, host: {}, containers: [], enter: ["enter", name], ...more }) as never;
/** Splits a command into words and replaces each word X with `value`. */
const call = (command: string, value: string): string[] =>
  command.split(" ").map((each) => (each === "X" ? value : each));
const operand = (text: string): string => (text.startsWith("-") ? "-- X" : "X");

type Case = readonly [fix: Shell | string, ...calls: string[][]];

const PRODUCERS: Readonly<Record<string, (text: string) => Case | Promise<Case>>> = {
  "the comment of an iptables rule in a namespace": (text) => [
    commandIn(netnsOf(text), commented(text).removal),
    ["enter", text],
    call("iptables -t filter -D INPUT -m comment --comment X -j DROP", text),
  ],
  "the interface name in an iptables rule": (text) => {
    const name = text.replace(/[ \n-]/g, "_");
    return [
      ruleWith(`! -i ${name} -o ${name}`).removal,
      call("iptables -t filter -D INPUT ! -i X -o X -j DROP", name),
    ];
  },
  "the table name of an nftables rule": (text) => {
    const rule = { family: "inet", table: `;${text}`, chain: text, handle: 4 };
    const [read] = readNftables(
      JSON.stringify({ nftables: [{ rule: { ...rule, expr: [] } }] }),
    ).rules.flatMap(({ branches }) => branches);
    return [
      read?.removal ?? "",
      ["nft", "-j", JSON.stringify({ nftables: [{ delete: { rule } }] })],
    ];
  },
  "the name of an nftables chain with a drop policy": (text) => {
    const chain = {
      family: "inet",
      table: "t",
      name: `;${text}`,
      type: "filter",
      hook: "forward",
      prio: -5,
    };
    const read = readNftables(
      JSON.stringify({ nftables: [{ chain: { ...chain, policy: "drop" } }] }),
    );
    const appended = (match: object) => {
      const rule = {
        family: "inet",
        table: "t",
        chain: chain.name,
        expr: [{ match }, { accept: null }],
      };
      return ["nft", "-j", JSON.stringify({ nftables: [{ add: { rule } }] })];
    };
    return [
      fixOf(dropPolicyFindings({ ...read, rules: [], hasNftables: true }, {})),
      ...["docker*", "br-*"].map((right) =>
        appended({ op: "==", left: { meta: { key: "iifname" } }, right }),
      ),
      appended({ op: "in", left: { ct: { key: "state" } }, right: ["established", "related"] }),
    ];
  },
  "a chain name in two commands that run in a nested shell": (text) => {
    const name = `${text}.`;
    const chain = {
      backend: "nft",
      table: "filter",
      name,
      hook: "forward",
      policy: "DROP",
    } as const;
    return [
      commandIn(
        netnsOf(text),
        allowTrafficCommand(undefined, chain, { protocol: "icmp", source: "a", destination: "b" }),
      ),
      ["enter", text],
      call("iptables-nft -t filter -I X -s a -d b -p icmp -j ACCEPT", name),
      call(
        "iptables-nft -t filter -I X -s b -d a -m conntrack --ctstate ESTABLISHED -j ACCEPT",
        name,
      ),
    ];
  },
  "the name of an interface on a packet's path": (name) => [
    fixOf(
      downLinks([{ netns: netnsOf("n", { enter: [] }), device: { name, state: "down" } } as never]),
    ),
    call("ip link set dev X up", name),
  ],
  "the name of an interface in a container": (name) => [
    fixOf([interfaceDown({ role: "container end", name, container: { name: "web", pid: 7 } })]),
    call("nsenter --net --target 7 ip link set dev X up", name),
  ],
  "the name of a foreign interface": (name) => [
    fixOf(foreignInterfaces("host", [name], [{ name, index: 1 } as never])),
    call("ip link delete X", name),
  ],
  "the name of a bridge": (name) => [
    fixOf(bridgeFaults(bridgeNetwork("n", name, "10.0.0.0/24"), { name, state: "down" } as never)),
    call("ip link set dev X up", name),
  ],
  "the name of a routing table": async (table) => {
    const read = async () => JSON.stringify([{ type: "blackhole", dst: "default", table }]);
    const at = netnsOf("n", { enter: [], host: { session: { readOrUndefined: read } } });
    const found = await wrongRoutes(
      {} as never,
      { at, hops: [], flow: {}, ending: "no-route" } as never,
    );
    return [fixOf(found), call("ip route del blackhole default table X", table)];
  },
  "the name of a foreign network": (name) => [
    fixOf(foreignObject("mine", "network", { name, labels: {} })),
    call(`docker network rm ${operand(name)}`, name),
  ],
  "the name of a network that a container should join": async (name) => {
    const graph = {
      hostNamespaces: async () => ({ networks: [bridgeNetwork(name, "br0", "10.0.0.0/24")] }),
    } as never;
    const container = (addresses: object) =>
      netnsOf(name, { kind: "container", containers: [{ name: "web", addresses, labels: {} }] });
    return [
      (await sharedNetworkAdvice(graph, container({}), container({ [name]: "10.0.0.2" }))).fix,
      call(`docker network connect ${operand(name)} web`, name),
    ];
  },
};

describe("a suggested fix command that is pasted into a shell", () => {
  const { folder, PATH, program } = fakePrograms();
  const record = (words: string) => `printf '%s\\0' "\${0##*/}" ${words} END`;
  before(() => {
    for (const name of ["ip", "iptables", "iptables-nft", "nft", "docker", "nsenter", "systemctl"])
      program(name, record('"$@"'));
    program("enter", `${record('"$1"')}; shift; exec "$@"`);
  });

  /**
   * Runs the printed fixes in a shell and returns the words of each program call. History expansion
   * is turned on in bash, so that `!` behaves as it does at an interactive prompt.
   */
  function paste(shell: "sh" | "bash", fixes: readonly (Shell | string)[]): string[][] {
    const lines = fixes.map((fix) =>
      printable(labelled([["fix", String(fix)]])).replace(/^Fix: +/, ""),
    );
    const input = [
      ...(shell === "bash" ? ["set -o history -o histexpand"] : []),
      ...lines,
      "",
    ].join("\n");
    const { stdout, stderr } = spawnSync(shell, {
      input,
      cwd: folder,
      env: { PATH, HOME: folder },
      encoding: "utf8",
    });
    assert.deepEqual([stderr, existsSync(join(folder, "M"))], ["", false]);
    return stdout
      .split("\0END\0")
      .slice(0, -1)
      .map((each) => each.split("\0"));
  }

  for (const [what, produce] of Object.entries(PRODUCERS)) {
    it(`preserves special characters in ${what}`, async () => {
      for (const shell of ["bash", "sh"] as const) {
        // dash has no single-line quoting for a word that ends with a newline, so skip such texts.
        const texts = TEXTS.filter((text) => shell === "bash" || !text.endsWith("\n"));
        const cases = await Promise.all(texts.map(produce));
        assert.deepEqual(
          paste(
            shell,
            cases.map(([fix]) => fix),
          ),
          cases.flatMap(([, ...calls]) => calls),
        );
      }
    });
  }

  it("keeps a URL as one shell word when the URL's password is masked", () => {
    const texts = textsOf(["http://u:", "u:", "@h:1", "'", '"', " ", "\n", "$(touch M)"], 150);
    for (const shell of ["bash", "sh"] as const) {
      const calls = paste(
        shell,
        texts.map((text) => sh`ip ${text}`),
      );
      assert.deepEqual(
        calls.map(({ length }) => length),
        texts.map(() => 2),
      );
    }
    assert.deepEqual(paste("sh", [sh`ip ${"http://u:it's@h"}`]), [["ip", "http://u:***@h"]]);
  });

  it("lists the rules instead of deleting one if a name would parse as --modprobe", () => {
    for (const option of ["-M/x", "-vM /x", "--modp=/x"]) {
      const [words = []] = paste("sh", [ruleWith(`-i a ${option}`).removal]);
      assert.deepEqual([words.includes("-L"), words.join().includes("/x")], [true, false]);
    }
  });

  it("restarts Docker, then starts the needed containers, with the caution kept apart", () => {
    const { fix, caution } = engineRestartAdvice(undefined, ["db", "web"]);
    assert.deepEqual(paste("sh", [fix]), [
      ["systemctl", "restart", "docker"],
      ["docker", "start", "db", "web"],
    ]);
    assert.notEqual(caution, "");
  });

  it("is prefixed with its host, even if a rule's comment mentions npx lab", () => {
    const finding = problem("firewall-rule", "", commented("see npx lab verify").removal);
    assert.match(fixOf(withHostInFixes("node", [finding])), /^on node: iptables /);
  });
});

describe("source code that builds a fix command from a host's data", () => {
  const isFix = (node: ts.Node, { parent } = node): boolean =>
    ts.isCallExpression(parent)
      ? /^(problem|warning|skipped)$/.test(parent.expression.getText()) &&
        parent.arguments[2] === node
      : (ts.isVariableDeclaration(parent) || ts.isPropertyAssignment(parent)) &&
        parent.name.getText() === "fix";

  it("uses the sh tag on every template literal, so that values are quoted", () => {
    const untagged: string[] = [];
    const visit = (node: ts.Node, isInFix: boolean): void => {
      if (ts.isTaggedTemplateExpression(node)) return;
      if (isInFix && ts.isTemplateExpression(node))
        untagged.push(`${node.getSourceFile().fileName}: ${node.getText()}`);
      node.forEachChild((child) => visit(child, isInFix || isFix(child)));
    };
    for (const folder of [
      "lab/hosts",
      "lab/network",
      "lab/verify/findings",
      "lab/commands/explain",
    ]) {
      const files = globSync(join(PROJECT, folder, "**/*.ts"));
      assert.notDeepEqual(files, [], `${folder} has moved`);
      for (const file of files) {
        visit(
          ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.Latest, true),
          false,
        );
      }
    }
    assert.deepEqual(untagged, []);
  });
});

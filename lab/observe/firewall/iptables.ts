import type { Chain, Condition, Firewall, Rule } from "./rules.ts";

/** Hooks of the built-in chains of iptables(8). */
const HOOKS: Readonly<Record<string, string>> = {
  PREROUTING: "prerouting",
  INPUT: "input",
  FORWARD: "forward",
  OUTPUT: "output",
  POSTROUTING: "postrouting",
};

const OPTIONS: Readonly<Record<string, Condition["of"]>> = {
  "-s": "source",
  "-d": "destination",
  "--src-type": "sourceType",
  "--dst-type": "destinationType",
  "-i": "in",
  "-o": "out",
  "-p": "protocol",
  "--dport": "port",
  "--dports": "port",
  "--ctstate": "state",
  "--state": "state",
};

/** Modules that match nothing beyond the options above. */
const MODULES = ["tcp", "udp", "icmp", "multiport", "conntrack", "state", "addrtype", "comment"];

/** Reads the output of iptables-save; `command` is the program that changes these rules. */
export function readIptables(
  lines: readonly string[],
  backend: "nft" | "legacy",
  command: string,
): Pick<Firewall, "chains" | "rules"> {
  const chains: Chain[] = [];
  const rules: Rule[] = [];
  let table = "";
  for (const line of lines) {
    if (line.startsWith("*")) table = line.slice(1);
    const [, name, policy, decided] = /^:(\S+) (\S+)(?: \[(\d+))?/.exec(line) ?? [];
    if (name !== undefined)
      chains.push({ backend, table, name, hook: HOOKS[name], policy: HOOKS[name] && policy, ...counter(decided) });
    const [, matched, text] = /^(?:\[(\d+):\d+\] )?(-A .*)$/.exec(line) ?? [];
    if (text !== undefined) rules.push({ ...readRule(text, table, backend, command), ...counter(matched) });
  }
  return { chains, rules };
}

const counter = (packets: string | undefined) => (packets === undefined ? {} : { packets: Number(packets) });

function readRule(text: string, table: string, backend: "nft" | "legacy", command: string): Rule {
  const words = text.replace(/ --comment ("(\\.|[^"])*"|\S+)/g, "").split(" ");
  const conditions = words.flatMap((word, index): Condition[] => {
    const of = OPTIONS[word];
    const values = words[index + 1]?.split(",") ?? [];
    return of === undefined ? [] : [{ of, not: words[index - 1] === "!", values }];
  });
  const to = words.findIndex((word) => word === "-j" || word === "-g");
  const isKnown = (word: string, index: number) =>
    !word.startsWith("-") ||
    word === "-A" ||
    word in OPTIONS ||
    (word === "-m" && MODULES.includes(words[index + 1] ?? ""));
  return {
    ...{ backend, table, text, conditions },
    isExact: words.slice(0, to < 0 ? undefined : to).every(isKnown),
    chain: words[1] ?? "",
    // -j CT with this option replaces the target NOTRACK.
    target: words.includes("--notrack") ? "NOTRACK" : to < 0 ? "" : (words[to + 1] ?? ""),
    removal: `${command} -t ${table} ${text.replace(/^-A/, "-D")}`,
  };
}

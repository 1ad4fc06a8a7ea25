import { type Shell, sh } from "../../internal/util/shell.ts";
import type { Chain, Condition, Firewall, Rule } from "./rules.ts";

/** The netfilter hook of each built-in iptables chain (iptables(8)). */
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
  "--ctorigdst": "originalDestination",
  "--ctorigdstport": "originalPort",
  "--ctdir": "direction",
  "--ctstate": "state",
  "--state": "state",
};

const IS_BRIDGED = "--physdev-is-bridged";

/**
 * iptables match modules (`-m NAME`) that add no condition by themselves. A rule that loads only
 * these modules can still be evaluated exactly.
 */
const MODULES = [
  "tcp",
  "udp",
  "icmp",
  "multiport",
  "conntrack",
  "state",
  "addrtype",
  "physdev",
  "comment",
];

/**
 * Matches a quoted value in iptables-save output. iptables-save quotes only the values of long
 * options, so a quote character in a chain or interface name is a literal part of that name.
 */
const QUOTED = /"(?<= --[\w-]+ ")((?:\\.|[^"\\])*)"/s;
const STATEMENT = new RegExp(`(?:${QUOTED.source}|[^\\n])+`, "gs");
const WORD = new RegExp(`${QUOTED.source}|[^ ]+`, "gs");

/**
 * Splits iptables-save output into statements. Splitting by line is not enough, because a rule's
 * quoted comment can span several lines that look like rules.
 */
const statementsIn = (lines: readonly string[]): string[] =>
  lines.join("\n").match(STATEMENT) ?? [];

const wordsOf = (rule: string): string[] =>
  Array.from(rule.matchAll(WORD), ([word, quoted]) => quoted?.replace(/\\(.)/gs, "$1") ?? word);

export const tablesIn = (lines: readonly string[]): string[] =>
  statementsIn(lines).flatMap((line) => (line.startsWith("*") ? line.slice(1) : []));

/**
 * Parses the output of iptables-save into chains and rules. `command` is the iptables program to
 * use in commands that change these rules.
 */
export function readIptables(
  lines: readonly string[],
  backend: "nft" | "legacy",
  command: string,
): Pick<Firewall, "chains" | "rules"> {
  const chains: Chain[] = [];
  const rules: Rule[] = [];
  let table = "";
  for (const line of statementsIn(lines)) {
    if (line.startsWith("*")) table = line.slice(1);
    const [, name, policy, decided] = /^:(\S+) (\S+)(?: \[(\d+))?/.exec(line) ?? [];
    if (name !== undefined)
      chains.push({
        backend,
        table,
        name,
        hook: HOOKS[name],
        policy: HOOKS[name] && policy,
        ...counter(decided),
      });
    const [, matched, text] = /^(?:\[(\d+):\d+\] )?(-A .*)$/s.exec(line) ?? [];
    if (text !== undefined)
      rules.push({ ...readRule(text, table, backend, command), ...counter(matched) });
  }
  return { chains, rules };
}

const counter = (packets: string | undefined) =>
  packets === undefined ? {} : { packets: Number(packets) };

function withoutComments(words: readonly string[]): readonly string[] {
  const at = words.indexOf("--comment");
  return at < 0 ? words : withoutComments(words.toSpliced(at, 2));
}

function readRule(text: string, table: string, backend: "nft" | "legacy", command: string): Rule {
  const all = wordsOf(text);
  const words = withoutComments(all);
  const isOnIncomingInterface = (index: number) =>
    words.slice(index - 3, index + 1).join(" ") === "addrtype --dst-type LOCAL --limit-iface-in";
  const conditions = words.flatMap((word, index): Condition[] => {
    if (isOnIncomingInterface(index))
      return [{ of: "destinationInterface", not: false, values: ["in"] }];
    const not = words[index - 1] === "!";
    if (word === IS_BRIDGED) return [{ of: "forwarding", not, values: ["bridged"] }];
    const of = OPTIONS[word];
    const values = words[index + 1]?.split(",") ?? [];
    return of === undefined ? [] : [{ of, not, values }];
  });
  const jumpIndex = words.findIndex((word) => word === "-j" || word === "-g");
  const jumpTarget = jumpIndex < 0 ? "" : (words[jumpIndex + 1] ?? "");
  const matchWords = jumpIndex < 0 ? words : words.slice(0, jumpIndex);
  const isKnown = (word: string, index: number) =>
    !word.startsWith("-") ||
    word === "-A" ||
    word in OPTIONS ||
    word === IS_BRIDGED ||
    isOnIncomingInterface(index) ||
    (word === "-m" && MODULES.includes(words[index + 1] ?? ""));
  return {
    backend,
    table,
    conditions,
    text: text.replaceAll("\n", "\\n"),
    program: command,
    isExact: matchWords.every(isKnown),
    chain: words[1] ?? "",
    // `-j CT --notrack` is the newer spelling of `-j NOTRACK`, so report both as NOTRACK.
    target: words.includes("--notrack") ? "NOTRACK" : jumpTarget,
    removal: removalOf(command, table, all),
  };
}

/**
 * Matches every spelling of the iptables option --modprobe, which names a program to run.
 * iptables-save prints a name that contains a space as two words, so a crafted name could inject
 * the option into a suggested delete command.
 */
const MODPROBE = /^(-[^-]*M|--modp|--(m|mo|mod)(=|$))/;
/**
 * The Unicode character that replaces bytes that are not valid UTF-8. A delete command containing
 * this character would not match the original rule.
 */
const REPLACEMENT = "\ufffd";

const removalOf = (command: string, table: string, words: readonly string[]): Shell =>
  words.some((word) => MODPROBE.test(word) || word.includes(REPLACEMENT))
    ? sh`${command} -t ${table} -L -n --line-numbers # then delete the rule with -D CHAIN NUMBER`
    : sh`${command} -t ${table} -D ${words.slice(1).map((word) => (word === "!" ? sh`!` : word))}`;

import { type Shell, sh } from "../shell.ts";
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
  "--ctorigdstport": "originalPort",
  "--ctdir": "direction",
  "--ctstate": "state",
  "--state": "state",
};

/** Modules that match nothing beyond the options above. */
const MODULES = ["tcp", "udp", "icmp", "multiport", "conntrack", "state", "addrtype", "comment"];

/**
 * iptables-save quotes only the values of long options. A quote in the name of a chain or an
 * interface is part of that name.
 */
const QUOTED = /"(?<= --[\w-]+ ")((?:\\.|[^"\\])*)"/s;
const STATEMENT = new RegExp(`(?:${QUOTED.source}|[^\\n])+`, "gs");
const WORD = new RegExp(`${QUOTED.source}|[^ ]+`, "gs");

/** A comment may have several lines, which may look like rules. */
const statementsIn = (lines: readonly string[]): string[] =>
  lines.join("\n").match(STATEMENT) ?? [];

const wordsOf = (rule: string): string[] =>
  Array.from(rule.matchAll(WORD), ([word, quoted]) => quoted?.replace(/\\(.)/gs, "$1") ?? word);

export const tablesIn = (lines: readonly string[]): string[] =>
  statementsIn(lines).flatMap((line) => (line.startsWith("*") ? line.slice(1) : []));

/** Reads the output of iptables-save; `command` is the program that changes these rules. */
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
    backend,
    table,
    conditions,
    text: text.replaceAll("\n", "\\n"),
    program: command,
    isExact: words.slice(0, to < 0 ? undefined : to).every(isKnown),
    chain: words[1] ?? "",
    // -j CT with this option replaces the target NOTRACK.
    target: words.includes("--notrack") ? "NOTRACK" : to < 0 ? "" : (words[to + 1] ?? ""),
    removal: removalOf(command, table, all),
  };
}

/**
 * The option that names a program to run, in all its spellings. A name with a space is printed like
 * two words, and could smuggle it in.
 */
const MODPROBE = /^(-[^-]*M|--modp|--(m|mo|mod)(=|$))/;
/** Stands for bytes that are not UTF-8, so the rule would not be found. */
const REPLACEMENT = "\ufffd";

const removalOf = (command: string, table: string, words: readonly string[]): Shell =>
  words.some((word) => MODPROBE.test(word) || word.includes(REPLACEMENT))
    ? sh`${command} -t ${table} -L -n --line-numbers # then delete the rule with -D CHAIN NUMBER`
    : sh`${command} -t ${table} -D ${words.slice(1).map((word) => (word === "!" ? sh`!` : word))}`;

import { distinct, type Finding, problem } from "../finding.ts";
import { placed, type Shell, sh } from "../shell.ts";
import { admitting, admittingContainers, isAimed } from "./admit.ts";
import { managerOfRule } from "./managers.ts";
import { reachIn } from "./reach.ts";
import type { Firewall, Rule } from "./rules.ts";
import { mayHold, onBridges, type PacketProperties, type RulePath, rulePathsIn } from "./ways.ts";

/**
 * The iptables rules that Docker engines 20.10 to 29 write (libnetwork, iptables and
 * drivers/bridge), by table.
 */
const ENGINES: Readonly<Record<string, readonly RegExp[]>> = {
  filter: [
    /^-A FORWARD -j DOCKER-(USER|FORWARD|INGRESS|ISOLATION-STAGE-1)$/,
    /^-A FORWARD -o \S+ -j DOCKER$/,
    /^-A FORWARD -o \S+ -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT$/,
    /^-A FORWARD -i (\S+) ! -o \1 -j ACCEPT$/,
    /^-A FORWARD -i (\S+) -o \1 -j (ACCEPT|DROP)$/,
    /^-A DOCKER-USER -j RETURN$/,
    /^-A DOCKER(-(ISOLATION-STAGE-[12]|FORWARD|INGRESS|CT|BRIDGE|INTERNAL))? /,
  ],
  nat: [
    /^-A (PREROUTING|OUTPUT)( ! -d 127\.0\.0\.0\/8)? -m addrtype --dst-type LOCAL -j DOCKER(-INGRESS)?$/,
    /^-A POSTROUTING -s \S+ ! -o \S+ -j MASQUERADE$/,
    /^-A POSTROUTING -o \S+ -m addrtype --src-type LOCAL -j MASQUERADE$/,
    /^-A POSTROUTING -s (\S+) -d \1 -p (tcp|udp|sctp) -m \2 --dport \d+ -j MASQUERADE$/,
    /^-A DOCKER(-INGRESS|_OUTPUT|_POSTROUTING)? /,
  ],
  raw: [
    /^-A PREROUTING -d \S+\/32 ! -i \S+ -j DROP$/,
    /^-A PREROUTING -d \S+\/32 ! -i \S+ -p (tcp|udp|sctp) -m \1 --dport \d+ -j DROP$/,
  ],
};
/** The nftables table that only the engine writes, from 29.0 on. */
const ENGINES_TABLE = "ip docker-bridges";

/** Whether a rule has a form that the engine writes. */
export const isEngines = ({
  backend,
  table,
  text,
}: Pick<Rule, "backend" | "table" | "text">): boolean =>
  backend === "nftables"
    ? table === ENGINES_TABLE
    : (ENGINES[table] ?? []).some((form) => form.test(text));

/**
 * What a rule does to matching packets: stops them, changes their addresses, or lets them through.
 */
interface Effect {
  readonly kind: "stops" | "changes" | "passes";
  readonly words: string;
}

function effectOf({ rule, base, hook }: RulePath): Effect | undefined {
  const { target, backend, table } = rule;
  const isNat = backend !== "nftables" && table === "nat";
  if (target === "DROP" || target === "REJECT")
    return { kind: "stops", words: "it drops what it matches" };
  if (target === "MASQUERADE" || target === "SNAT" || target === "NETMAP")
    return { kind: "changes", words: "it changes the source address" };
  if (target === "DNAT" || target === "REDIRECT")
    return { kind: "changes", words: "it changes the destination address" };
  if (target === "NOTRACK")
    return { kind: "changes", words: "what it matches is not tracked, so it gets no NAT" };
  // In a chain that was jumped to, RETURN continues with the next rules of the calling chain.
  const leaves = target === "ACCEPT" || (target === "RETURN" && rule.chain === base.name);
  if (isNat && leaves && hook === "postrouting")
    return {
      kind: "changes",
      words: "what it matches keeps its source address, since Docker's MASQUERADE comes after it",
    };
  if (isNat && leaves)
    return {
      kind: "changes",
      words: "what it matches does not reach a container, since Docker's DNAT comes after it",
    };
  // A packet that one nftables chain accepts continues with the next chain at the same hook.
  return target === "ACCEPT" && backend !== "nftables" && (hook === "forward" || table === "raw")
    ? {
        kind: "passes",
        words: "it lets through what Docker's own rules, which come after it, would drop",
      }
    : undefined;
}

/** What happened to packets: lost, or arrived although they should not; undefined if unknown. */
export type PacketOutcome = "lost" | "arrived" | undefined;

/** Hooks of packets that are neither from this host nor for it. */
const PASSING: readonly string[] = ["ingress", "prerouting", "forward", "postrouting"];
/** Targets of engine rules after which a packet does not reach later rules. */
const DECIDES: readonly string[] = ["ACCEPT", "DROP", "MASQUERADE", "DNAT"];
const OWN: readonly string[] = ["input", "output"];

/** The effects of a rule that may cause a failure. */
const CAUSES: Readonly<Record<NonNullable<PacketOutcome>, readonly Effect["kind"][]>> = {
  lost: ["stops", "changes"],
  arrived: ["changes", "passes"],
};

/**
 * Returns the rules and policies that are not the engine's and may be why packets are lost or
 * arrive.
 */
export const foreignRules = (
  firewall: Firewall,
  packets: PacketProperties,
  failure?: PacketOutcome,
  own = false,
): Finding[] => [
  ...rulesThat(
    firewall,
    packets,
    failure ? CAUSES[failure] : ["stops", "changes", "passes"],
    own ? [...PASSING, ...OWN] : PASSING,
  ),
  ...(failure === "arrived" ? [] : dropping(firewall, packets)),
];

/**
 * Returns the rules at these hooks that packets reach, are not the engine's and have one of these
 * effects. Excludes rules after the engine's last rule in the same chain: the engine has already
 * accepted or dropped the packets.
 */
export function rulesThat(
  firewall: Firewall,
  packets: PacketProperties,
  effects: readonly Effect["kind"][],
  hooks = PASSING,
  isWanted: (rule: Rule) => boolean = () => true,
): Finding[] {
  const all = rulePathsIn(firewall);
  const bases = firewall.chains.filter(({ hook = "" }) => hooks.includes(hook));
  const reached = new Map(bases.map((base) => [base, reachIn(firewall, base, packets).rules]));
  const decides = ({ rule }: RulePath) => isEngines(rule) && DECIDES.includes(rule.target);
  const last = new Map(
    all.flatMap((way, index) => (decides(way) ? [[way.base, index] as const] : [])),
  );
  const rules = all.flatMap((way, index) => {
    const { rule, base, conditions } = way;
    const effect = effectOf(way);
    if (
      !effect ||
      isEngines(rule) ||
      !isWanted(rule) ||
      !reached.get(base)?.has(rule) ||
      !mayHold(conditions, packets)
    )
      return [];
    if (!effects.includes(effect.kind)) return [];
    // It changes nothing for packets that the engine would accept anyway.
    if (effect.kind === "passes" && !mayHold(conditions, onBridges(packets))) return [];
    if (index > (last.get(base) ?? index) && rule.backend !== "nftables") return [];
    return [
      foreignRule(rule, effect, effect.kind === "stops" ? passing(way, packets) : rule.removal),
    ];
  });
  return distinct(rules);
}

export const ASK_EXPLAIN: Shell = placed(
  sh`if a connection fails, npx lab explain FROM TO:PORT prints a rule that admits only that one`,
);

/** The fix for a rule that stops a lab's packets. */
function passing({ rule, base }: RulePath, packets: PacketProperties): Shell {
  if (managerOfRule(rule)) return ASK_EXPLAIN;
  if (isAimed(rule, base)) return rule.removal;
  const [protocol, source, destination, port] = [
    packets.protocol,
    packets.source,
    packets.destination,
    packets.port,
  ].map((values) => (values?.length === 1 ? values[0] : undefined));
  if (!protocol || !source || !destination || !port) return ASK_EXPLAIN;
  return admitting(
    undefined,
    { ...base, name: rule.chain },
    { protocol, source, destination, port: Number(port) },
  );
}

function foreignRule({ program, table, text }: Rule, { words }: Effect, fix: Shell): Finding {
  const where = table === "filter" ? "" : ` of the table ${table}`;
  const what = `${program} has a rule${where} that is not Docker's: ${text} (${words})`;
  return problem("firewall-rule", what, fix);
}

/**
 * Returns the chains without engine rules whose policy drops what none of their rules accepts: a
 * packet has to pass all chains, of every backend.
 */
export function dropping(firewall: Firewall, packets: PacketProperties): Finding[] {
  const all = rulePathsIn(firewall);
  return firewall.chains
    .filter((chain) => chain.hook === "forward" && chain.policy === "DROP")
    .filter((chain) => {
      const own = all.filter(({ base }) => base === chain);
      return !own.some(
        ({ rule, conditions }) =>
          isEngines(rule) || (rule.target === "ACCEPT" && mayHold(conditions, packets)),
      );
    })
    .map((chain) => {
      const { backend, table, name } = chain;
      const program = backend === "nftables" ? "nftables" : `iptables-${backend}`;
      const fix = admittingContainers(chain);
      return problem(
        "firewall-rule",
        `${program} drops forwarded packets by the policy of ${table} ${name}`,
        fix,
      );
    });
}

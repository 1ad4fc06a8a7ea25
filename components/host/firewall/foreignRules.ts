import { distinctFindings, type Finding, problem } from "../../internal/util/finding.ts";
import { markAsPlaced, type Shell, sh } from "../../internal/util/shell.ts";
import { UNTIL_BOOT } from "../../internal/util/untilBoot.ts";
import { allowContainersCommand, allowTrafficCommand, targetsSingleAddress } from "./admit.ts";
import { isGuardRule } from "./guard.ts";
import { managerOfRule } from "./managers.ts";
import { reachableRulesIn } from "./reach.ts";
import type { Chain, Firewall, Rule } from "./rules.ts";
import { mayHold, onBridges, type PacketProperties, type RulePath, rulePathsIn } from "./ways.ts";

/**
 * Patterns of the iptables rules that Docker 20.10 to 29 writes, by table (see the iptables and
 * drivers/bridge packages of libnetwork).
 */
const DOCKER_RULE_PATTERNS: Readonly<Record<string, readonly RegExp[]>> = {
  filter: [
    // An encrypted overlay drops the unencrypted packets with its own VNI.
    /^-A INPUT -p udp -m udp --dport \d+ -m (u32|bpf) .* -j DROP$/,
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
  // The same rules as nft lists them. iptables refuses to list a table to which somebody has added
  // a native nftables rule.
  "ip filter": [
    /^FORWARD meta iifname (\S+) meta oifname \1 counter drop$/,
    /^DOCKER(-(ISOLATION-STAGE-[12]|FORWARD|INGRESS|CT|BRIDGE|INTERNAL))? /,
  ],
  "ip nat": [
    /^POSTROUTING meta oifname != \S+ ip saddr \S+ counter MASQUERADE$/,
    /^POSTROUTING ip saddr \S+ meta oifname != \S+ counter MASQUERADE$/,
    /^POSTROUTING meta oifname \S+ addrtype counter MASQUERADE$/,
    /^POSTROUTING ip saddr (\S+) ip daddr \1 \w+ dport \d+ counter MASQUERADE$/,
    /^DOCKER(-INGRESS|_OUTPUT|_POSTROUTING)? /,
  ],
  "ip raw": [
    /^PREROUTING meta iifname != \S+ ip daddr [\d.]+ (\w+ dport \d+ )?counter drop$/,
    /^PREROUTING ip daddr [\d.]+ meta iifname != \S+ (\w+ dport \d+ )?counter drop$/,
  ],
};
/** The nftables table that Docker 29.0 and later uses exclusively for its own rules. */
const DOCKER_NFTABLES_TABLE = "ip docker-bridges";

export const isDockerRule = ({ table, text }: Pick<Rule, "table" | "text">): boolean =>
  table === DOCKER_NFTABLES_TABLE ||
  (DOCKER_RULE_PATTERNS[table] ?? []).some((form) => form.test(text));

/**
 * What a firewall rule does to matching packets: stops the packets, changes their addresses, or
 * lets them through. `words` describes the effect for users.
 */
interface Effect {
  readonly kind: "stops" | "changes" | "passes";
  readonly words: string;
}

function effectOf({ rule, base, hook }: RulePath): Effect | undefined {
  const { target, backend, table } = rule;
  const isNat = backend !== "nftables" && table === "nat";
  if (target === "DROP" || target === "REJECT")
    return { kind: "stops", words: "it drops matching packets" };
  if (target === "MASQUERADE" || target === "SNAT" || target === "NETMAP")
    return { kind: "changes", words: "it changes the source address" };
  if (target === "DNAT" || target === "REDIRECT")
    return { kind: "changes", words: "it changes the destination address" };
  if (target === "NOTRACK")
    return { kind: "changes", words: "matching packets are not tracked, so they get no NAT" };
  // RETURN ends processing only in a base chain. In a chain that was jumped to, the packet
  // continues with the next rule of the calling chain.
  const endsChain = target === "ACCEPT" || (target === "RETURN" && rule.chain === base.name);
  if (isNat && endsChain && hook === "postrouting")
    return {
      kind: "changes",
      words: "a matching packet skips Docker's MASQUERADE rule, so it keeps its source address",
    };
  if (isNat && endsChain)
    return {
      kind: "changes",
      words: "a matching packet skips Docker's DNAT rule, so it does not reach a container",
    };
  // A native nftables ACCEPT cannot bypass Docker's rules, because the accepted packet still passes
  // through the other chains at the same hook.
  const bypassesDocker =
    target === "ACCEPT" && backend !== "nftables" && (hook === "forward" || table === "raw");
  if (!bypassesDocker) return undefined;
  return { kind: "passes", words: "it accepts packets that Docker's later rules would drop" };
}

/**
 * The failure being diagnosed: packets were `lost`, or `arrived` although they should have been
 * blocked. Undefined if the failure is unknown.
 */
export type PacketOutcome = "lost" | "arrived" | undefined;

/** The netfilter hooks that a packet passes when the host forwards the packet. */
const PASSING: readonly string[] = ["ingress", "prerouting", "forward", "postrouting"];
/**
 * Targets that end a packet's path through a chain when one of Docker's rules matches, so later
 * rules never see the packet.
 */
const DECIDES: readonly string[] = ["ACCEPT", "DROP", "MASQUERADE", "DNAT"];

/**
 * Maps each kind of failure (packets were lost, or arrived although they should be blocked) to the
 * effects of a firewall rule that could cause that failure.
 */
const CAUSES: Readonly<Record<NonNullable<PacketOutcome>, readonly Effect["kind"][]>> = {
  lost: ["stops", "changes"],
  arrived: ["changes", "passes"],
};

/**
 * Returns a finding for each non-Docker firewall rule or chain policy that could explain why
 * packets are lost or wrongly let through.
 */
export const foreignRules = (
  firewall: Firewall,
  packets: PacketProperties,
  failure?: PacketOutcome,
): Finding[] => {
  const effects: readonly Effect["kind"][] = failure
    ? CAUSES[failure]
    : ["stops", "changes", "passes"];
  const ruleFindings = foreignRulesWithEffect(firewall, packets, effects);
  if (failure === "arrived") return ruleFindings;
  return [...ruleFindings, ...dropPolicyFindings(firewall, packets)];
};

/**
 * Returns a finding for each non-Docker firewall rule that the packets reach at the given netfilter
 * hooks, and that has one of the given effects (stops, changes or passes packets). Skips iptables
 * rules that come after Docker's last terminating rule in the same base chain, because Docker's
 * rules have already accepted or dropped the packets by then.
 */
export function foreignRulesWithEffect(
  firewall: Firewall,
  packets: PacketProperties,
  effects: readonly Effect["kind"][],
  hooks = PASSING,
  isWanted: (rule: Rule) => boolean = () => true,
): Finding[] {
  const all = rulePathsIn(firewall);
  const bases = firewall.chains.filter(({ hook = "" }) => hooks.includes(hook));
  const reached = new Map(
    bases.map((base) => [base, reachableRulesIn(firewall, base, packets).rules]),
  );
  const decides = ({ rule }: RulePath) => isDockerRule(rule) && DECIDES.includes(rule.target);
  const lastDecidingIndex = new Map<Chain, number>();
  for (const [index, way] of all.entries()) {
    if (decides(way)) lastDecidingIndex.set(way.base, index);
  }
  const rules = all.flatMap((way, index) => {
    const { rule, base, conditions } = way;
    const effect = effectOf(way);
    if (
      !effect ||
      isDockerRule(rule) ||
      isGuardRule(rule) ||
      !isWanted(rule) ||
      !reached.get(base)?.has(rule) ||
      !mayHold(conditions, packets)
    )
      return [];
    if (!effects.includes(effect.kind)) return [];
    // Report a non-Docker ACCEPT rule only if it can match packets between Docker's bridges,
    // because Docker's rules would accept the other packets anyway.
    if (effect.kind === "passes" && !mayHold(conditions, onBridges(packets))) return [];
    if (index > (lastDecidingIndex.get(base) ?? index) && rule.backend !== "nftables") return [];
    const fix = effect.kind === "stops" ? fixForBlockingRule(way, packets) : rule.removal;
    return [foreignRule(rule, effect, fix)];
  });
  return distinctFindings(rules);
}

export const ASK_EXPLAIN: Shell = markAsPlaced(
  sh`if a connection fails, npx dockernet explain FROM TO:PORT prints a rule that admits only that one`,
);

const onlyValue = (values: readonly string[] | undefined): string | undefined =>
  values?.length === 1 ? values[0] : undefined;

/**
 * Returns the suggested fix for a firewall rule that blocks a lab's packets: delete the rule, add
 * an exception, or run `lab explain` to get an exception for one connection.
 */
function fixForBlockingRule({ rule, base }: RulePath, packets: PacketProperties): Shell {
  if (managerOfRule(rule)) return ASK_EXPLAIN;
  if (targetsSingleAddress(rule, base)) return rule.removal;
  const protocol = onlyValue(packets.protocol);
  const source = onlyValue(packets.source);
  const destination = onlyValue(packets.destination);
  const port = onlyValue(packets.port);
  if (!protocol || !source || !destination || !port) return ASK_EXPLAIN;
  return allowTrafficCommand(
    undefined,
    { ...base, name: rule.chain },
    { protocol, source, destination, port: Number(port) },
  );
}

function foreignRule(
  { program, table, text, removal }: Rule,
  { words }: Effect,
  fix: Shell,
): Finding {
  const where = table === "filter" ? "" : ` of the table ${table}`;
  const what = `${program} has a rule${where} that is not Docker's: ${text} (${words})`;
  const isException = fix !== ASK_EXPLAIN && fix !== removal;
  return problem("firewall-rule", what, { fix, ...(isException && { caution: UNTIL_BOOT.rule }) });
}

/**
 * Returns a finding for each forward chain that has a DROP policy, no Docker rules and no rule that
 * accepts the packets. Such a chain blocks container traffic even if Docker's chains accept the
 * traffic, because a packet must pass the chains of every firewall backend.
 */
export function dropPolicyFindings(firewall: Firewall, packets: PacketProperties): Finding[] {
  const all = rulePathsIn(firewall);
  return firewall.chains
    .filter((chain) => chain.hook === "forward" && chain.policy === "DROP")
    .filter((chain) => {
      const pathsInChain = all.filter(({ base }) => base === chain);
      return !pathsInChain.some(
        ({ rule, conditions }) =>
          isDockerRule(rule) || (rule.target === "ACCEPT" && mayHold(conditions, packets)),
      );
    })
    .map((chain) => {
      const { backend, table, name } = chain;
      const program = backend === "nftables" ? "nftables" : `iptables-${backend}`;
      const fix = allowContainersCommand(chain);
      return problem(
        "firewall-rule",
        `${program} drops forwarded packets by the policy of ${table} ${name}`,
        { fix, caution: UNTIL_BOOT.rule },
      );
    });
}

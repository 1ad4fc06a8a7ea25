import type { Chain, Firewall, Rule } from "./rules.ts";
import { mayHold, mustHold, type PacketProperties } from "./ways.ts";

/**
 * The result of tracing a set of packets through a firewall base chain and the chains that it jumps
 * to.
 */
export interface ReachableRules {
  /** The rules that at least some of the traced packets may reach and match. */
  readonly rules: ReadonlySet<Rule>;
  /**
   * True if some packets may pass all rules without a verdict, so that the chain's default policy
   * applies.
   */
  readonly isOpenEnded: boolean;
}

const FINAL: readonly string[] = ["ACCEPT", "DROP", "REJECT"];
/**
 * The destination address type that routing has already determined when a packet reaches the input
 * or forward hook.
 */
const ROUTED: Readonly<Record<string, readonly string[]>> = {
  input: ["local"],
  forward: ["unicast"],
};

/**
 * Traces packets through a base chain and every chain that it jumps to. Once a rule is certain to
 * decide on all of the packets, the rules after that rule count as unreachable.
 */
export function reachableRulesIn(
  { rules: all }: Firewall,
  base: Chain,
  known: PacketProperties,
): ReachableRules {
  const packets = { ...known, destinationType: ROUTED[base.hook ?? ""] ?? known.destinationType };
  const tableRules = all.filter(
    ({ backend, table }) => backend === base.backend && table === base.table,
  );
  const chains = new Map(tableRules.map(({ chain }) => [chain, [] as Rule[]]));
  for (const rule of tableRules) chains.get(rule.chain)?.push(rule);
  const rules = new Set<Rule>();

  /**
   * True if a firewall chain gives every traced packet a final verdict, so that no packet returns
   * to the calling chain. `trail` lists the chains entered so far and ends with the chain to test.
   * Also adds each rule that may match to the set `rules`.
   */
  const decidesAll = (trail: readonly string[]): boolean => {
    let mayReturn = false;
    for (const rule of chains.get(trail.at(-1) ?? "") ?? []) {
      const { conditions, target, isExact } = rule;
      if (!mayHold(conditions, packets)) continue;
      rules.add(rule);
      const isJump = chains.has(target) && !trail.includes(target);
      const isFinal = isJump ? decidesAll([...trail, target]) : FINAL.includes(target);
      mayReturn ||= target === "RETURN";
      if ((isFinal || target === "RETURN") && isExact && mustHold(conditions, packets))
        return !mayReturn;
    }
    return false;
  };
  return { isOpenEnded: !decidesAll([base.name]), rules };
}

export const reachableInputRules = (firewall: Firewall, packets: PacketProperties): Rule[] =>
  firewall.chains
    .filter(({ hook }) => hook === "input")
    .flatMap((chain) => [...reachableRulesIn(firewall, chain, packets).rules]);

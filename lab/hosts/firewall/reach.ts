import type { Chain, Firewall, Rule } from "./rules.ts";
import { mayHold, mustHold, type PacketProperties } from "./ways.ts";

/** What packets meet in a chain at a hook. */
export interface ReachableRules {
  /** The rules that may match some of them. */
  readonly rules: ReadonlySet<Rule>;
  /** Whether some may come to the chain's policy. */
  readonly isOpenEnded: boolean;
}

const FINAL: readonly string[] = ["ACCEPT", "DROP", "REJECT"];
/** What the kernel has decided about the destination when a packet comes to a hook. */
const ROUTED: Readonly<Record<string, readonly string[]>> = {
  input: ["local"],
  forward: ["unicast"],
};

/**
 * Follows packets through a chain and those that it jumps to. A rule after one that certainly takes
 * all of them is not reached.
 */
export function reachIn(
  { rules: all }: Firewall,
  base: Chain,
  known: PacketProperties,
): ReachableRules {
  const packets = { ...known, destinationType: ROUTED[base.hook ?? ""] ?? known.destinationType };
  const own = all.filter(({ backend, table }) => backend === base.backend && table === base.table);
  const chains = new Map(own.map(({ chain }) => [chain, [] as Rule[]]));
  for (const rule of own) chains.get(rule.chain)?.push(rule);
  const rules = new Set<Rule>();

  /** Whether no packet comes back from the chain. */
  const ends = (trail: readonly string[]): boolean => {
    let mayReturn = false;
    for (const rule of chains.get(trail.at(-1) ?? "") ?? []) {
      const { conditions, target, isExact } = rule;
      if (!mayHold(conditions, packets)) continue;
      rules.add(rule);
      const isJump = chains.has(target) && !trail.includes(target);
      const takes = isJump ? ends([...trail, target]) : FINAL.includes(target);
      mayReturn ||= target === "RETURN";
      if ((takes || target === "RETURN") && isExact && mustHold(conditions, packets))
        return !mayReturn;
    }
    return false;
  };
  return { isOpenEnded: !ends([base.name]), rules };
}

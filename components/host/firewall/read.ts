import type { FactScript, Facts } from "../../internal/shell/facts.ts";
import { readIptables, tablesIn } from "./iptables.ts";
import { type NativeRule, readNftables } from "./nftables.ts";
import type { Firewall, Rule } from "./rules.ts";

/**
 * The script that prints a host's firewall rules. {@link readFirewall} parses the script's output.
 */
export const FIREWALL_FACTS: FactScript = {
  script: new URL("read.sh", import.meta.url),
  call: "firewall",
};

/**
 * Parses the firewall rules that read.sh printed. Returns undefined if the script did not run as
 * root and so could not list the rules.
 */
export function readFirewall(facts: Facts): Firewall | undefined {
  const version = facts.get("iptables");
  if (version === undefined) return undefined;
  const used = version.includes("nf_tables") ? "nft" : "legacy";
  const savedBy = (backend: "nft" | "legacy") =>
    readIptables(
      facts.all(`rules.${backend}`),
      backend,
      backend === used ? "iptables" : `iptables-${backend}`,
    );
  const nft = savedBy("nft");
  const legacy = savedBy("legacy");
  const native = readNftables(facts.get("rules.nftables") || "{}");
  // nft also lists the tables of iptables-nft, so skip those tables to avoid duplicate rules.
  const listed = tablesIn(facts.all("rules.nft")).map((table) => `ip ${table}`);
  const isUnlisted = ({ table }: { readonly table: string }): boolean => !listed.includes(table);
  const placed = native.chains.map((chain, place) => ({ ...chain, place }));
  const places = new Map(placed.map(({ table, name, place }) => [`${table} ${name}`, place]));
  const nftChains = nft.chains.map((chain) => ({
    ...chain,
    place: places.get(`ip ${chain.table} ${chain.name}`),
  }));
  return {
    chains: [...nftChains, ...legacy.chains, ...placed.filter(isUnlisted)],
    rules: [
      ...withNativeRules(nft.rules, native.rules),
      ...legacy.rules,
      ...native.rules.filter(isUnlisted).flatMap(({ branches }) => branches),
    ],
    hasNftables: facts.get("rules.nftables") !== undefined,
  };
}

/**
 * Somebody may have added a native rule to a table of iptables. iptables-save prints
 * `ip saddr @banned drop` as a bare `-j DROP`, so take such a rule from the same place in nft's list.
 */
function withNativeRules(saved: readonly Rule[], native: readonly NativeRule[]): Rule[] {
  const mixedChains = new Set(
    native.filter((rule) => rule.isBeyondIptables).map(({ table, chain }) => `${table} ${chain}`),
  );
  const replacements = new Map<Rule, readonly Rule[]>();
  for (const mixed of mixedChains) {
    const ofIptables = saved.filter(({ table, chain }) => `ip ${table} ${chain}` === mixed);
    const ofNft = native.filter(({ table, chain }) => `${table} ${chain}` === mixed);
    for (const [index, rule] of ofIptables.entries()) {
      const { backend, table } = rule;
      const twin = ofNft[index];
      // The chain has changed between the two listings, so any of its rules may be incomplete.
      if (ofNft.length !== ofIptables.length) replacements.set(rule, [{ ...rule, isExact: false }]);
      else if (twin?.isBeyondIptables)
        replacements.set(
          rule,
          twin.branches.map((branch) => ({ ...branch, backend, table })),
        );
    }
  }
  return saved.flatMap((rule) => replacements.get(rule) ?? rule);
}

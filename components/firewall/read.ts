import type { FactScript, Facts } from "../host-script/facts.ts";
import { readIptables, tablesIn } from "./iptables.ts";
import { readNftables } from "./nftables.ts";
import type { Firewall } from "./rules.ts";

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
  const both = (["nft", "legacy"] as const).map((backend) =>
    readIptables(
      facts.all(`rules.${backend}`),
      backend,
      backend === used ? "iptables" : `iptables-${backend}`,
    ),
  );
  // nft also lists the tables of iptables-nft, so skip those tables to avoid duplicate rules.
  const listed = tablesIn(facts.all("rules.nft")).map((table) => `ip ${table}`);
  const native = readNftables(facts.get("rules.nftables") || "{}", listed);
  return {
    chains: [...both, native].flatMap(({ chains }) => chains),
    rules: [...both, native].flatMap(({ rules }) => rules),
    hasNftables: facts.get("rules.nftables") !== undefined,
  };
}

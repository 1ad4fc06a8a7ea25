import { type FactScript, type Facts, factsOn, readFacts, shellScript } from "../facts.ts";
import type { Netns } from "../netns.ts";
import { ProbeError } from "../probeError.ts";
import type { HostSession } from "../session.ts";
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

/**
 * Reads all firewall rules of a host. Returns undefined if the user is not allowed to list the
 * rules.
 */
export async function firewallOf(session: HostSession): Promise<Firewall | undefined> {
  const facts = await factsOn(session, FIREWALL_FACTS);
  return facts && readFirewall(facts);
}

/**
 * Reads the firewall rules of a network namespace with up-to-date packet counters, bypassing the
 * cache. Returns undefined if the user is not root.
 */
export async function currentFirewallIn({
  host,
  enter,
  name,
  inode,
}: Netns): Promise<Firewall | undefined> {
  if (inode === undefined) return undefined;
  const printed = await host.session.runOrUndefined([
    ...enter,
    "sh",
    "-c",
    shellScript([FIREWALL_FACTS]),
  ]);
  if (printed === undefined)
    throw new ProbeError(`the firewall rules of ${name} could not be listed`);
  return readFirewall(readFacts(printed));
}

const known = new WeakMap<Netns, Promise<Firewall | undefined>>();

/**
 * Returns the firewall rules of a network namespace, read on the first call and cached afterwards.
 */
export function firewallIn(netns: Netns): Promise<Firewall | undefined> {
  const firewall = known.get(netns) ?? currentFirewallIn(netns);
  known.set(netns, firewall);
  return firewall;
}

import { type FactScript, type Facts, factsOn, readFacts, shellScript } from "../facts.ts";
import type { Netns } from "../netns.ts";
import { ProbeError } from "../probeError.ts";
import type { HostSession } from "../session.ts";
import { readIptables, tablesIn } from "./iptables.ts";
import { readNftables } from "./nftables.ts";
import type { Firewall } from "./rules.ts";

/** Script that lists the firewall rules of a host; {@link readFirewall} reads its output. */
export const FIREWALL_FACTS: FactScript = {
  script: new URL("read.sh", import.meta.url),
  call: "firewall",
};

/** Reads the output of read.sh; undefined if only root can list the rules. */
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
  // nftables also lists the rules of iptables-nft.
  const listed = tablesIn(facts.all("rules.nft")).map((table) => `ip ${table}`);
  const native = readNftables(facts.get("rules.nftables") || "{}", listed);
  return {
    chains: [...both, native].flatMap(({ chains }) => chains),
    rules: [...both, native].flatMap(({ rules }) => rules),
    hasNftables: facts.get("rules.nftables") !== undefined,
  };
}

/** Returns all rules of a host; undefined without permission to list them. */
export async function firewallOf(session: HostSession): Promise<Firewall | undefined> {
  const facts = await factsOn(session, FIREWALL_FACTS);
  return facts && readFirewall(facts);
}

/** The rules of a network namespace, with their current counters; undefined without root. */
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

/** The same, read once. */
export function firewallIn(netns: Netns): Promise<Firewall | undefined> {
  const firewall = known.get(netns) ?? currentFirewallIn(netns);
  known.set(netns, firewall);
  return firewall;
}

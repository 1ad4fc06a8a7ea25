import { FIREWALL_FACTS, type Firewall, readFirewall } from "../../../components/host/index.ts";
import { readFacts, shellScript } from "../../../components/internal/index.ts";
import { factsOn } from "../facts.ts";
import type { Netns } from "../netns.ts";
import { ProbeError } from "../probeError.ts";
import type { HostSession } from "../session.ts";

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

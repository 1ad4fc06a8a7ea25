import { type FactScript, type Facts, readFacts, shellScript } from "../../internal/shell/facts.ts";
import { isAddress } from "../../internal/util/cidr.ts";
import type { Finding } from "../../internal/util/finding.ts";
import { type Shell, sh } from "../../internal/util/shell.ts";
import { FIREWALL_FACTS, readFirewall } from "../firewall/read.ts";
import { answersAbout, PEERS_SCRIPT } from "./answers.ts";
import {
  blockingRuleFindings,
  type FilteringHost,
  lostPacketsFinding,
  type NamedAddress,
  type NeededPort,
} from "./findings.ts";

// Sends real packets from one host to another, and changes nothing. A probe that cannot run, or
// that proves nothing, gives no finding.

export interface PathEnd extends NamedAddress {
  /** Runs a script on the host. Resolves to undefined if the host does not answer. */
  run(script: string): Promise<string | undefined>;
}

/** Far more datagrams than the engines' gossip sends during a probe. */
const DATAGRAMS = 100;

/** How often the arrivals are counted while a busy program has yet to read its datagrams. */
const MOST_COUNTS = 10;

async function ask(end: PathEnd, call: Shell, ...more: readonly FactScript[]): Promise<Facts> {
  const script = shellScript([{ script: PEERS_SCRIPT, call: `${call} || :` }, ...more]);
  return readFacts((await end.run(script)) ?? "");
}

const askAbout = async (from: PathEnd, to: PathEnd, call: Shell) =>
  answersAbout(await ask(from, call), to.address);

/** Returns the causes if packets do not get from one host to a port on which the other listens. */
export const portFaults = async (
  from: PathEnd,
  to: PathEnd,
  needed: NeededPort,
): Promise<Finding[]> => (await testPort(from, to, needed)).faults;

/** Works like {@link portFaults}, and also tells arrived packets from a probe that proved nothing. */
export async function testPort(
  from: PathEnd,
  to: PathEnd,
  needed: NeededPort,
): Promise<{ readonly fate: Fate; readonly faults: Finding[] }> {
  const [protocol, number = ""] = needed.port.split("/");
  const fate = await (protocol === "tcp" ? connectionFate : datagramFate)(from, to, number);
  if (fate === "arrived" || fate === "unproven") return { fate, faults: [] };
  const source = (await sourceAddressOf(from, to)) ?? from.address;
  const [sender, receiver] = await Promise.all([
    withFirewall({ ...from, address: source }),
    withFirewall(to),
  ]);
  const rules = blockingRuleFindings(sender, receiver, needed);
  if (rules.length > 0 || fate === "refused") return { fate, faults: rules };
  return { fate, faults: [lostPacketsFinding(sender, receiver, needed)] };
}

export async function portFaultsBothWays(
  first: PathEnd,
  second: PathEnd,
  needed: NeededPort,
): Promise<Finding[]> {
  const found = [portFaults(first, second, needed), portFaults(second, first, needed)];
  return (await Promise.all(found)).flat();
}

/** A refusal may come from a firewall rule, and also from an engine that is restarting. */
type Fate = "arrived" | "lost" | "refused" | "unproven";

async function connectionFate(from: PathEnd, to: PathEnd, port: string): Promise<Fate> {
  const call = sh`command -v bash >/dev/null && tcp ${to.address} ${port}`;
  const connect = async () => (await askAbout(from, to, call)).get(`tcp/${port}`);
  const answer = await connect();
  if (answer === "open") return "arrived";
  if (answer === "refused") return "refused";
  // A busy host may miss the time limit once.
  return answer === "silent" && (await connect()) === "silent" ? "lost" : "unproven";
}

/**
 * No open UDP port answers, so ask the receiver's kernel how many datagrams have arrived. Other
 * traffic can only raise that count, so a low count proves the loss, unless a busy program has yet
 * to read its datagrams.
 */
async function datagramFate(from: PathEnd, to: PathEnd, port: string): Promise<Fate> {
  const readArrivals = async () => {
    const facts = await ask(to, sh`arrivals ${port}`);
    return { count: Number(facts.get("arrivals")), hasUnread: facts.get("unread") !== undefined };
  };
  const before = await readArrivals();
  const said = await askAbout(from, to, sh`send_datagrams ${to.address} ${port} ${DATAGRAMS}`);
  if (!said.has("sent")) return "unproven";
  for (let counts = 1; counts <= MOST_COUNTS; counts++) {
    const after = await readArrivals();
    const arrived = after.count - before.count;
    if (Number.isNaN(arrived)) return "unproven";
    if (arrived >= DATAGRAMS / 2) return "arrived";
    // The datagrams may still be on their way at the first count.
    if (counts > 1 && !after.hasUnread) return "lost";
  }
  return "unproven";
}

async function withFirewall(end: PathEnd): Promise<FilteringHost> {
  const facts = await ask(end, sh`device_with ${end.address}`, FIREWALL_FACTS);
  return { ...end, firewall: readFirewall(facts), device: facts.get("device") };
}

export async function sourceAddressOf(from: PathEnd, to: PathEnd): Promise<string | undefined> {
  const source = (await askAbout(from, to, sh`source_address ${to.address}`)).get("source");
  return source !== undefined && isAddress(source) ? source : undefined;
}

/** Returns the path's MTU, up to that of Ethernet, or undefined if no ping is answered. */
export async function pathMtuOf(from: PathEnd, to: PathEnd): Promise<number | undefined> {
  const said = await askAbout(from, to, sh`SIZE=1500 whole ${to.address}`);
  return Number(said.get("whole")) || undefined;
}

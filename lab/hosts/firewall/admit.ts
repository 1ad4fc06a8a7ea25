import { createHash } from "node:crypto";
import { chainedWithAnd, type Shell, sh } from "../shell.ts";
import { type ChainOwner, firewallCmd, opening } from "./managers.ts";
import { type NftMatch, nftAccept } from "./nftCommands.ts";
import type { Chain, Rule } from "./rules.ts";

// Fixes that add an exception to a firewall, and leave all that it blocks otherwise.

export interface Traffic {
  readonly protocol: string;
  readonly source?: string | undefined;
  readonly destination: string;
  readonly port?: number | undefined;
}

/** A condition, for iptables and for nftables. */
type Match = readonly [Shell, NftMatch];

const ESTABLISHED: Match = [sh`-m conntrack --ctstate ESTABLISHED`, ["ct", "state", "established"]];
const REPLIES: Match = [
  sh`-m conntrack --ctstate ESTABLISHED,RELATED`,
  ["ct", "state", "established,related"],
];

const between = (source: string, destination: string): Match[] => [
  [sh`-s ${source}`, ["ip", "saddr", source]],
  [sh`-d ${destination}`, ["ip", "daddr", destination]],
];

const service = ({ protocol, port }: Traffic): Match =>
  port === undefined
    ? [sh`-p ${protocol}`, ["ip", "protocol", protocol]]
    : [sh`-p ${protocol} --dport ${port}`, [protocol, "dport", port]];

const entering = (device: string): Match => [
  sh`-i ${device}`,
  ["meta", "iifname", device.replace(/\+$/, "*")],
];

function accepting(
  { backend, table, name }: Chain,
  matches: readonly Match[],
  verb: "insert" | "add" = "insert",
): Shell {
  if (backend === "nftables")
    return nftAccept(
      table,
      name,
      matches.map(([, native]) => native),
      verb,
    );
  return sh`iptables-${backend} -t ${table} ${verb === "add" ? "-A" : "-I"} ${name} ${matches.map(([options]) => options)} -j ACCEPT`;
}

/** The priority at which the kernel looks up a packet's connection. */
const CONNTRACK = -200;

const knowsConnections = ({ table, hook, prio = 0 }: Chain): boolean =>
  !/^(raw$|netdev |bridge )/.test(table) &&
  hook !== "ingress" &&
  (prio > CONNTRACK || hook === "forward");

/**
 * Lets this traffic, and no other, through a chain. A manager would refuse or undo a change of its
 * rules, so the manager makes the change.
 */
export function admitting(owner: ChainOwner | undefined, chain: Chain, traffic: Traffic): Shell {
  const { source = "", destination, port } = traffic;
  if (owner?.manager === "firewalld") return byFirewalld(owner, chain, traffic);
  if (owner?.manager === "ufw" && port !== undefined) return byUfw(chain, traffic, port);
  const there = accepting(chain, [...between(source, destination), service(traffic)]);
  if (chain.hook !== "forward" || !knowsConnections(chain)) return there;
  return chainedWithAnd([there, accepting(chain, [...between(destination, source), ESTABLISHED])]);
}

/** What else the reader of {@link admitting}'s fix must know. */
export function remarkOn(
  owner: ChainOwner | undefined,
  chain: Chain,
  { port }: Traffic,
): string | undefined {
  if (owner?.manager === "ufw" && port === undefined) {
    return "ufw has no command for ping, so to keep the rule, add it to /etc/ufw/before.rules";
  }
  if (owner?.manager === "firewalld" && needsNewPolicy(owner, chain)) {
    return "the reload drops some of Docker's rules, such as those that keep networks apart, until the engine restarts";
  }
  return undefined;
}

function byUfw(
  { hook }: Chain,
  { protocol, source = "", destination }: Traffic,
  port: number,
): Shell {
  if (hook === "input") return opening("ufw", `${protocol}/${port}`, [source]);
  const verb = hook === "forward" ? sh`route prepend allow` : sh`prepend allow out`;
  return sh`ufw ${verb} from ${source} to ${destination} port ${port} proto ${protocol}`;
}

/**
 * The rules of a zone apply only to packets for the host itself. All others need a policy
 * (firewalld.policies(5)).
 */
const needsNewPolicy = ({ scope }: ChainOwner, { hook }: Chain): boolean =>
  hook !== "input" && !scope?.startsWith("--policy=");

function byFirewalld(
  owner: ChainOwner,
  chain: Chain,
  { protocol, source, destination, port }: Traffic,
): Shell {
  const what =
    port === undefined ? `protocol value=${protocol}` : `port port=${port} protocol=${protocol}`;
  // The lowest priority comes first, also before the user's own rules that reject.
  const rule = `rule priority=-32768 family=ipv4 source address=${source} destination address=${destination} ${what} accept`;
  const addRule = sh`--add-rich-rule=${rule}`;
  if (!needsNewPolicy(owner, chain)) return firewallCmd(owner.scope ?? [], addRule);
  const policy = `admit-${createHash("sha256").update(rule).digest("hex").slice(0, 8)}`;
  const from = chain.hook === "output" ? "HOST" : "ANY";
  const settings = [sh`--add-ingress-zone=${from}`, sh`--add-egress-zone=ANY`, addRule];
  return chainedWithAnd([
    sh`firewall-cmd --permanent --new-policy=${policy}`,
    ...settings.map((setting) => sh`firewall-cmd --permanent --policy=${policy} ${setting}`),
    sh`firewall-cmd --reload`,
  ]);
}

/** Lets this reply through a chain; with `device`, all replies that come in by it. */
export function admittingReplies(chain: Chain, reply: Traffic, device?: string): Shell {
  const ends = between(reply.source ?? "", reply.destination);
  if (!knowsConnections(chain)) return accepting(chain, [...ends, service(reply)]);
  // nft cannot escape a quote, and both programs have wildcards.
  return accepting(chain, [
    ...(device !== undefined && /^[\w.-]+$/.test(device) ? [entering(device)] : ends),
    REPLIES,
  ]);
}

/**
 * Lets containers open connections through a chain whose policy drops them. Its rules still come
 * first, and nobody else gets in.
 */
export const admittingContainers = (chain: Chain): Shell =>
  chainedWithAnd(
    [entering("docker+"), entering("br-+"), REPLIES].map((match) =>
      accepting(chain, [match], "add"),
    ),
  );

/**
 * Whether a rule picks out single machines, rather than closing a host or a network to all but
 * some.
 */
export const isAimed = ({ conditions }: Rule, { hook }: Chain): boolean =>
  !conditions.some(({ not }) => not) &&
  conditions.some(({ of, values }) => {
    if (of === "in") return values.join() === "lo";
    return (
      (of === "source" || (of === "destination" && hook !== "input")) &&
      /^[\d.]+(\/32)?$/.test(values.join())
    );
  });

import { inTurn, type Shell, sh } from "../shell.ts";
import { type Manager, opening } from "./managers.ts";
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
const REPLIES: Match = [sh`-m conntrack --ctstate ESTABLISHED,RELATED`, ["ct", "state", "established,related"]];

const between = (source: string, destination: string): Match[] => [
  [sh`-s ${source}`, ["ip", "saddr", source]],
  [sh`-d ${destination}`, ["ip", "daddr", destination]],
];

const service = ({ protocol, port }: Traffic): Match =>
  port === undefined
    ? [sh`-p ${protocol}`, ["ip", "protocol", protocol]]
    : [sh`-p ${protocol} --dport ${port}`, [protocol, "dport", port]];

const entering = (device: string): Match => [sh`-i ${device}`, ["meta", "iifname", device.replace(/\+$/, "*")]];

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
  !/^(raw$|netdev |bridge )/.test(table) && hook !== "ingress" && (prio > CONNTRACK || hook === "forward");

/** Lets this traffic, and no other, through a chain. */
export function admitting(manager: Manager | undefined, chain: Chain, traffic: Traffic): Shell {
  const { protocol, source = "", destination, port } = traffic;
  if (manager && chain.hook === "input" && port !== undefined) return opening(manager, `${protocol}/${port}`, [source]);
  const there = accepting(chain, [...between(source, destination), service(traffic)]);
  if (chain.hook !== "forward" || !knowsConnections(chain)) return there;
  return inTurn([there, accepting(chain, [...between(destination, source), ESTABLISHED])]);
}

/** Lets this reply through a chain; with `device`, all replies that come in by it. */
export function admittingReplies(chain: Chain, reply: Traffic, device?: string): Shell {
  const ends = between(reply.source ?? "", reply.destination);
  if (!knowsConnections(chain)) return accepting(chain, [...ends, service(reply)]);
  // nft cannot escape a quote, and both programs have wildcards.
  return accepting(chain, [...(device !== undefined && /^[\w.-]+$/.test(device) ? [entering(device)] : ends), REPLIES]);
}

/** Lets containers open connections through a chain whose policy drops them. Its rules still come first, and nobody else gets in. */
export const admittingContainers = (chain: Chain): Shell =>
  inTurn([entering("docker+"), entering("br-+"), REPLIES].map((match) => accepting(chain, [match], "add")));

/** Whether a rule picks out single machines, rather than closing a host or a network to all but some. */
export const isAimed = ({ conditions }: Rule, { hook }: Chain): boolean =>
  !conditions.some(({ not }) => not) &&
  conditions.some(({ of, values }) => {
    if (of === "in") return values.join() === "lo";
    return (of === "source" || (of === "destination" && hook !== "input")) && /^[\d.]+(\/32)?$/.test(values.join());
  });

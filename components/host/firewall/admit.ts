import { createHash } from "node:crypto";
import { chainedWithAnd, type Shell, sh } from "../../internal/util/shell.ts";
import { type ChainOwner, firewallCmd, openPortCommand } from "./managers.ts";
import { type NftMatch, nftAccept } from "./nftCommands.ts";
import type { Chain, Rule } from "./rules.ts";

// Builds suggested fixes that add a narrow exception to a firewall. All other traffic that the
// firewall blocks stays blocked.

export interface Traffic {
  readonly protocol: string;
  readonly source?: string | undefined;
  readonly destination: string;
  readonly port?: number | undefined;
}

/** One match condition of a firewall rule, in iptables syntax and in nftables syntax. */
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
  const flag = verb === "add" ? "-A" : "-I";
  const options = matches.map(([iptablesOptions]) => iptablesOptions);
  return sh`iptables-${backend} -t ${table} ${flag} ${name} ${options} -j ACCEPT`;
}

/**
 * The netfilter hook priority at which connection tracking runs. Chains that run earlier cannot
 * match on connection state.
 */
const CONNTRACK = -200;

const knowsConnections = ({ table, hook, prio = 0 }: Chain): boolean =>
  !/^(raw$|netdev |bridge )/.test(table) &&
  hook !== "ingress" &&
  (prio > CONNTRACK || hook === "forward");

/**
 * Returns a command that lets exactly this traffic through a firewall chain. If ufw or firewalld
 * manages the chain, the command uses that manager, because a manager would refuse or undo a direct
 * change to its rules.
 */
export function allowTrafficCommand(
  owner: ChainOwner | undefined,
  chain: Chain,
  traffic: Traffic,
): Shell {
  const { source = "", destination, port } = traffic;
  if (owner?.manager === "firewalld") return byFirewalld(owner, chain, traffic);
  if (owner?.manager === "ufw" && port !== undefined) return byUfw(chain, traffic, port);
  const acceptRequests = accepting(chain, [...between(source, destination), service(traffic)]);
  if (chain.hook !== "forward" || !knowsConnections(chain)) return acceptRequests;
  const acceptReplies = accepting(chain, [...between(destination, source), ESTABLISHED]);
  return chainedWithAnd([acceptRequests, acceptReplies]);
}

/**
 * Returns a caveat that the user must know about the fix from {@link allowTrafficCommand}, or
 * undefined if there is none.
 */
export function allowTrafficCaveat(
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
  if (hook === "input") return openPortCommand("ufw", `${protocol}/${port}`, [source]);
  const verb = hook === "forward" ? sh`route prepend allow` : sh`prepend allow out`;
  return sh`ufw ${verb} from ${source} to ${destination} port ${port} proto ${protocol}`;
}

/**
 * True if allowing traffic through this chain needs a new firewalld policy. Zone rules apply only
 * to packets addressed to the host itself, so forwarded and outgoing packets need a policy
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
  // firewalld evaluates the lowest priority number first, so this rule precedes the user's reject
  // rules.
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

/**
 * Returns a command that lets a reply packet through a firewall chain. If `device` is given and the
 * chain can match connection state, the command accepts all replies that arrive on that interface.
 */
export function allowRepliesCommand(chain: Chain, reply: Traffic, device?: string): Shell {
  const ends = between(reply.source ?? "", reply.destination);
  if (!knowsConnections(chain)) return accepting(chain, [...ends, service(reply)]);
  // The suggested rule matches by interface only if the interface's name has no special characters:
  // nft cannot escape a quote, and both iptables and nft treat some characters as wildcards.
  const hasPlainDevice = device !== undefined && /^[\w.-]+$/.test(device);
  const matches = hasPlainDevice ? [entering(device)] : ends;
  return accepting(chain, [...matches, REPLIES]);
}

/**
 * Returns commands that let containers open connections through a chain whose default policy is
 * DROP. The new rules are appended, so the chain's existing rules still take precedence, and new
 * connections from outside stay blocked.
 */
export const allowContainersCommand = (chain: Chain): Shell =>
  chainedWithAnd(
    [entering("docker+"), entering("br-+"), REPLIES].map((match) =>
      accepting(chain, [match], "add"),
    ),
  );

/**
 * True if a firewall rule targets one specific IP address or the loopback interface. False for a
 * general rule that closes a host or network to everyone except a few.
 */
export const targetsSingleAddress = ({ conditions }: Rule, { hook }: Chain): boolean =>
  !conditions.some(({ not }) => not) &&
  conditions.some(({ of, values }) => {
    if (of === "in") return values.join() === "lo";
    return (
      (of === "source" || (of === "destination" && hook !== "input")) &&
      /^[\d.]+(\/32)?$/.test(values.join())
    );
  });

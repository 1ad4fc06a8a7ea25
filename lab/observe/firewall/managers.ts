import { word } from "../../../components/lib/quote.ts";
import type { Chain, Firewall, Rule } from "./rules.ts";

/** A program that writes a host's rules at each boot, and so undoes what iptables or nft change in them. */
export type Manager = "ufw" | "firewalld";

const managerOfChain = (table: string, chain: string): Manager | undefined => {
  if (chain.startsWith("ufw-")) return "ufw";
  return table === "inet firewalld" || /^(INPUT|FORWARD)_(ZONES|POLICIES|direct)/.test(chain) ? "firewalld" : undefined;
};

export const managerOfRule = ({ table, chain }: Rule): Manager | undefined => managerOfChain(table, chain);

/** The manager that is active. A disabled one leaves empty chains. */
export const managerOf = ({ rules }: Firewall): Manager | undefined => rules.map(managerOfRule).find(Boolean);

/** The command that opens a port, such as `tcp/2379`, for these addresses and no others. */
export function opening(manager: Manager | undefined, port: string, peers: readonly string[]): string {
  const [protocol, number] = port.split("/");
  const commands = peers.flatMap((peer) => {
    if (manager === "ufw") return `ufw prepend allow from ${peer} to any port ${number} proto ${protocol}`;
    if (manager === undefined) return `iptables -I INPUT -s ${peer} -p ${protocol} --dport ${number} -j ACCEPT`;
    // Twice, because a reload would drop the engine's rules.
    const rule = `--add-rich-rule='rule family=ipv4 source address=${peer} port port=${number} protocol=${protocol} accept'`;
    return [`firewall-cmd ${rule}`, `firewall-cmd --permanent ${rule}`];
  });
  return commands.join(" && ");
}

interface Traffic {
  readonly protocol: string;
  readonly source?: string | undefined;
  readonly destination: string;
  readonly port?: number | undefined;
}

/** The command that lets this traffic, and no other, through a chain. */
export function admitting(
  manager: Manager | undefined,
  chain: Chain,
  { protocol, source = "", destination, port }: Traffic,
): string {
  const { backend, table, name, hook } = chain;
  if (manager && hook === "input" && port !== undefined) return opening(manager, `${protocol}/${port}`, [source]);
  const isNative = backend === "nftables";
  const rule = (from: string, to: string, match: string) =>
    isNative
      ? `nft insert rule ${[...table.split(" "), name].map(word).join(" ")} ip saddr ${from} ip daddr ${to} ${match} accept`
      : `iptables-${backend} -t ${table} -I ${name} -s ${from} -d ${to} ${match} -j ACCEPT`;
  const [kind, ported, replies] = isNative
    ? [`ip protocol ${protocol}`, `${protocol} dport ${port}`, "ct state established"]
    : [`-p ${protocol}`, `-p ${protocol} --dport ${port}`, "-m conntrack --ctstate ESTABLISHED"];
  const there = rule(source, destination, port === undefined ? kind : ported);
  return hook === "forward" ? `${there} && ${rule(destination, source, replies)}` : there;
}

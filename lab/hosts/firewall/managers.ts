import { inTurn, type Shell, sh } from "../shell.ts";
import type { Firewall, Rule } from "./rules.ts";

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
export function opening(manager: Manager | undefined, port: string, peers: readonly string[]): Shell {
  const [protocol = "", number = ""] = port.split("/");
  const commands = peers.flatMap((peer) => {
    if (manager === "ufw") return sh`ufw prepend allow from ${peer} to any port ${number} proto ${protocol}`;
    if (manager === undefined) return sh`iptables -I INPUT -s ${peer} -p ${protocol} --dport ${number} -j ACCEPT`;
    // Twice, because a reload would drop the engine's rules.
    const rule = `rule family=ipv4 source address=${peer} port port=${number} protocol=${protocol} accept`;
    return [sh`firewall-cmd --add-rich-rule=${rule}`, sh`firewall-cmd --permanent --add-rich-rule=${rule}`];
  });
  return inTurn(commands);
}

import { distinctFindings, type Finding, problem } from "../lib/util/finding.ts";
import { foreignRulesWithEffect } from "./foreignRules.ts";
import { droppedByGuard, guardDrops } from "./guard.ts";
import { managerOf, managerOfRule, openPortCommand } from "./managers.ts";
import { reachableRulesIn } from "./reach.ts";
import type { Firewall } from "./rules.ts";
import type { PacketProperties } from "./ways.ts";

/**
 * The traffic between two cluster hosts on one port, as seen from the host whose firewall is
 * inspected.
 */
export interface PeerTraffic {
  readonly own: string;
  /**
   * The interface that has the inspected host's own cluster address (`own`), or undefined if the
   * interface is unknown.
   */
  readonly device: string | undefined;
  readonly peer: string;
  /** The protocol and port that both hosts listen on, such as `tcp/2379`. */
  readonly port: string;
}

/**
 * Returns findings for the firewall rules and policies on this host that block a cluster port
 * between this host and a peer, in either direction.
 */
export function peerFaults(
  firewall: Firewall,
  { own, device, peer, port }: PeerTraffic,
): Finding[] {
  const [protocol = "", number = ""] = port.split("/");
  const kind = { protocol: [protocol], port: [number] };
  const devices = device === undefined ? undefined : [device];
  const incoming: PacketProperties = { ...kind, source: [peer], destination: [own], in: devices };
  const outgoing: PacketProperties = { ...kind, source: [own], destination: [peer], out: devices };
  const effects = ["stops", "changes"] as const;
  const manager = managerOf(firewall);
  const unmanaged = foreignRulesWithEffect(
    firewall,
    incoming,
    effects,
    ["ingress", "prerouting", "input"],
    (rule) => !managerOfRule(rule),
  );
  const what = `${manager ?? "the firewall's policy"} blocks ${port} from ${peer}`;
  const findings = [
    ...unmanaged,
    ...foreignRulesWithEffect(firewall, outgoing, effects, ["output", "postrouting"]),
  ];
  if (isClosed(firewall, incoming))
    findings.push(problem("firewall-port", what, openPortCommand(manager, port, [peer])));
  if (guardDrops(firewall, peer, own, port)) findings.push(droppedByGuard(`${port} from ${peer}`));
  return distinctFindings(findings);
}

/**
 * True if the incoming packets are dropped by an input chain's policy, or by a rule of ufw or
 * firewalld.
 */
const isClosed = (firewall: Firewall, packets: PacketProperties): boolean =>
  firewall.chains
    .filter(({ hook }) => hook === "input")
    .some((chain) => {
      const { rules, isOpenEnded } = reachableRulesIn(firewall, chain, packets);
      const reached = [...rules];
      // Assume that the port is open if a conditional ACCEPT rule may match. A condition that
      // cannot be evaluated, such as an address set, may be what admits the packets.
      if (reached.some(({ target, conditions }) => target === "ACCEPT" && conditions.length > 0))
        return false;
      const refuses = reached.some(
        (rule) => ["DROP", "REJECT"].includes(rule.target) && managerOfRule(rule),
      );
      return refuses || (isOpenEnded && chain.policy === "DROP");
    });

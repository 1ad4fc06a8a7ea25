import { distinctFindings, type Finding, problem } from "../../internal/util/finding.ts";
import { allowTrafficCommand } from "./admit.ts";
import { foreignRulesWithEffect } from "./foreignRules.ts";
import { droppedByGuard, guardDrops } from "./guard.ts";
import { managerOf, managerOfRule, openPortCaution, openPortCommand } from "./managers.ts";
import { reachableRulesIn } from "./reach.ts";
import type { Chain, Firewall } from "./rules.ts";
import { type PacketProperties, packetsTo } from "./ways.ts";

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
export const peerFaults = (firewall: Firewall, traffic: PeerTraffic): Finding[] =>
  distinctFindings([...incomingFaults(firewall, traffic), ...outgoingFaults(firewall, traffic)]);

const EFFECTS = ["stops", "changes"] as const;

export function incomingFaults(
  firewall: Firewall,
  { own, device, peer, port }: PeerTraffic,
): Finding[] {
  const packets = {
    ...packetsTo(port, peer, own),
    in: device === undefined ? undefined : [device],
  };
  const manager = managerOf(firewall);
  const findings = foreignRulesWithEffect(
    firewall,
    packets,
    EFFECTS,
    ["ingress", "prerouting", "input"],
    (rule) => !managerOfRule(rule),
  );
  const what = `${manager ?? "the firewall's policy"} blocks ${port} from ${peer}`;
  const closed = closedChainOf(firewall, packets);
  if (closed) {
    const [protocol = "", number] = port.split("/");
    const traffic = { protocol, source: peer, destination: own, port: Number(number) };
    // A rule of iptables does not get a packet past the policy of a native nftables chain.
    const fix =
      closed.backend === "nftables" && !manager
        ? allowTrafficCommand(undefined, closed, traffic)
        : openPortCommand(manager, port, [peer]);
    findings.push(problem("firewall-port", what, { fix, caution: openPortCaution(manager) }));
  }
  if (guardDrops(firewall, peer, own, port)) findings.push(droppedByGuard(`${port} from ${peer}`));
  return findings;
}

export function outgoingFaults(
  firewall: Firewall,
  { own, device, peer, port }: PeerTraffic,
): Finding[] {
  const packets = {
    ...packetsTo(port, own, peer),
    out: device === undefined ? undefined : [device],
  };
  return foreignRulesWithEffect(firewall, packets, EFFECTS, ["output", "postrouting"]);
}

/**
 * Returns the input chain that drops the packets by its policy, or by a rule of ufw or firewalld.
 */
const closedChainOf = (firewall: Firewall, packets: PacketProperties): Chain | undefined =>
  firewall.chains
    .filter(({ hook }) => hook === "input")
    .find((chain) => {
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

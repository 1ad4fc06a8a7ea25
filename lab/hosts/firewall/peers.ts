import { distinct, type Finding, problem } from "../finding.ts";
import { rulesThat } from "./foreignRules.ts";
import { managerOf, managerOfRule, opening } from "./managers.ts";
import { reachIn } from "./reach.ts";
import type { Firewall } from "./rules.ts";
import type { PacketProperties } from "./ways.ts";

/** A host's end of the traffic with another one. */
export interface PeerTraffic {
  readonly own: string;
  /** The interface with that address; undefined if it is not known. */
  readonly device: string | undefined;
  readonly peer: string;
  /** Such as `tcp/2379`, on both hosts. */
  readonly port: string;
}

/**
 * Returns what keeps another host from a port of this one, or this one from the same port of the
 * other.
 */
export function peerFaults(
  firewall: Firewall,
  { own, device, peer, port }: PeerTraffic,
): Finding[] {
  const [protocol = "", number = ""] = port.split("/");
  const [kind, devices] = [
    { protocol: [protocol], port: [number] },
    device === undefined ? undefined : [device],
  ];
  const incoming: PacketProperties = { ...kind, source: [peer], destination: [own], in: devices };
  const outgoing: PacketProperties = { ...kind, source: [own], destination: [peer], out: devices };
  const effects = ["stops", "changes"] as const;
  const manager = managerOf(firewall);
  const unmanaged = rulesThat(
    firewall,
    incoming,
    effects,
    ["ingress", "prerouting", "input"],
    (rule) => !managerOfRule(rule),
  );
  const what = `${manager ?? "the firewall's policy"} blocks ${port} from ${peer}`;
  return distinct([
    ...unmanaged,
    ...rulesThat(firewall, outgoing, effects, ["output", "postrouting"]),
    ...(isClosed(firewall, incoming)
      ? [problem("firewall-port", what, opening(manager, port, [peer]))]
      : []),
  ]);
}

/** Whether incoming packets end at a policy that drops them, or at a manager's rule that does. */
const isClosed = (firewall: Firewall, packets: PacketProperties): boolean =>
  firewall.chains
    .filter(({ hook }) => hook === "input")
    .some((chain) => {
      const { rules, isOpenEnded } = reachIn(firewall, chain, packets);
      const reached = [...rules];
      // A rule with conditions that cannot be read, such as a set of addresses, may be the one that
      // lets them in.
      if (reached.some(({ target, conditions }) => target === "ACCEPT" && conditions.length > 0))
        return false;
      const refuses = reached.some(
        (rule) => ["DROP", "REJECT"].includes(rule.target) && managerOfRule(rule),
      );
      return refuses || (isOpenEnded && chain.policy === "DROP");
    });

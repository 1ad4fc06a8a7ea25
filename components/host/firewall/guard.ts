import { type Finding, problem } from "../../internal/util/finding.ts";
import { markAsPlaced, sh } from "../../internal/util/shell.ts";
import { reachableInputRules } from "./reach.ts";
import type { Firewall, Rule } from "./rules.ts";
import { packetsTo } from "./ways.ts";

/** The chain that components/host/guard/rules.sh writes. */
const GUARD_CHAIN = "dockernet-guard";

export const isGuardRule = ({ chain }: Pick<Rule, "chain">): boolean => chain === GUARD_CHAIN;

export const hasGuard = ({ rules }: Firewall): boolean =>
  rules.some(({ target }) => target === GUARD_CHAIN) && rules.some(isGuardRule);

/** True if the guard drops another host's packets to a port, such as `tcp/2377`, on any interface. */
export function guardDrops(
  firewall: Firewall,
  source: string,
  destination: string,
  port: string,
): boolean {
  const packets = {
    ...packetsTo(port, source, destination),
    direction: ["original"],
    in: ["any interface but the loopback"],
  };
  const reached = reachableInputRules(firewall, packets);
  return reached.find(isGuardRule)?.target === "DROP";
}

/** An exception that a person adds to the chain would count as drift, so the fix is no rule. */
export const droppedByGuard = (traffic: string): Finding =>
  problem("port-guard", `dockernet's port guard drops ${traffic}`, {
    why: "the guard admits only the cluster's members and peers, at the host's address in the cluster",
    fix: markAsPlaced(
      sh`if the sender belongs to the cluster, declare its host or list its address in peers, and run pulumi up`,
    ),
    caution: "an admitted sender can put packets into every overlay network",
  });

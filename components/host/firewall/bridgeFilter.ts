import { type Finding, problem } from "../../internal/util/finding.ts";
import { markAsPlaced, sh } from "../../internal/util/shell.ts";
import type { Firewall, Rule } from "./rules.ts";
import { mayHold, type PacketProperties } from "./ways.ts";

/** The chain that components/host/docker/filterRules.sh writes. */
const FILTER_CHAIN = "dockernet-bridges";

export const hasBridgeFilter = ({ rules }: Firewall): boolean =>
  rules.some(({ target }) => target === FILTER_CHAIN) &&
  rules.some(({ chain }) => chain === FILTER_CHAIN);

/**
 * True if only the bridge filter leads the packets to a DROP rule. The filter drops packets through
 * a chain of Docker, to which Docker itself sends the packets between two bridges.
 */
export function isBridgeFilterDrop(
  { rules }: Firewall,
  drop: Rule,
  packets: PacketProperties,
): boolean {
  const jumps = rules.filter(
    ({ target, conditions }) => target === drop.chain && mayHold(conditions, packets),
  );
  return jumps.length > 0 && jumps.every(({ chain }) => chain === FILTER_CHAIN);
}

export const droppedByBridgeFilter = (traffic: string): Finding =>
  problem("bridge-filter", `dockernet's chain ${FILTER_CHAIN} drops ${traffic}`, {
    why: "other machines reach a container only through a published port, as from Docker 28 on",
    fix: markAsPlaced(sh`publish the port on an address of the host, and connect to that address`),
  });

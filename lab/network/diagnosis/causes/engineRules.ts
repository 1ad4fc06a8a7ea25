import { hasDockerZone } from "../../../../components/host/index.ts";
import { type Finding, problem, withHostInFixes } from "../../../../components/internal/index.ts";
import type { EngineRulePurpose } from "../../../hosts/firewall/needed.ts";
import { engineRestart, ruleFaults } from "../../drivers/bridge.ts";
import { type BlockingRule, bridgeOutsideDockerZone } from "../../trace/firewall.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import type { Hop, Path } from "../../trace/path.ts";
import type { Loss } from "../loss.ts";

// Finds firewall rules that the Docker engine should have created but that are missing. A missing
// rule is reported only if that rule would have let the lost packet through. A missing isolation
// rule never causes packet loss, so this file never reports one.

/**
 * Reports Docker's missing firewall rules or missing firewalld zone, if they would have accepted
 * the packet before it reached the rule or chain policy that dropped it.
 */
export async function missingEngineRuleFaults(
  graph: NamespaceGraph,
  request: Path,
  obstacle: BlockingRule,
): Promise<Finding[]> {
  const { base, rule, firewall } = obstacle;
  const bridge = bridgeOutsideDockerZone(obstacle);
  if (bridge && !hasDockerZone(firewall)) return missingZone(graph, bridge);
  const isEnginesChain =
    base.backend !== "nftables" && base.table === "filter" && base.hook === "forward";
  const isDefault = !rule || (rule.chain === base.name && rule.conditions.length === 0);
  if (!isEnginesChain || !isDefault) return [];
  return (await missingOn(graph, request.hops, "outbound traffic")).slice(0, 1);
}

/**
 * Reports Docker's missing MASQUERADE rule, if a request left its bridge network and no reply came
 * back.
 */
export function missingNatFaults(
  graph: NamespaceGraph,
  { hops }: Path,
  loss: Loss | undefined,
): Promise<Finding[]> | Finding[] {
  const hasLeft =
    !loss || (!loss.isArp && (loss.isReply || !loss.next || loss.last === hops.at(-1)));
  const bridgesLeft = hops.slice(0, -1).filter(({ direction }) => direction === "in");
  return hasLeft ? missingOn(graph, bridgesLeft, "address translation") : [];
}

async function missingOn(
  graph: NamespaceGraph,
  hops: readonly Hop[],
  service: EngineRulePurpose,
): Promise<Finding[]> {
  const found = hops.map(async (hop) => {
    const network = hop.device.kind === "bridge" ? await graph.networkOf(hop) : undefined;
    const { host } = hop.netns;
    return network?.driver === "bridge"
      ? withHostInFixes(host.on, await ruleFaults(host, network, [service]))
      : [];
  });
  return (await Promise.all(found)).flat();
}

/**
 * Reports that firewalld has no `docker` zone. The engine detects firewalld only at startup, so the
 * fix is to restart the engine.
 */
async function missingZone(graph: NamespaceGraph, bridge: Hop): Promise<Finding[]> {
  const { host } = bridge.netns;
  const network = await graph.networkOf(bridge);
  if (!network) return [];
  const what =
    `firewalld of ${host.name} forwards nothing from the network ${network.name}: ` +
    "the engine started before firewalld, " +
    "and has not put its bridges into the zone docker";
  return withHostInFixes(host.on, [
    problem("engine-zone", what, await engineRestart(host, network)),
  ]);
}

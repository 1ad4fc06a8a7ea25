import { type Finding, onHost, problem } from "../../../hosts/finding.ts";
import { hasDockerZone } from "../../../hosts/firewall/managers.ts";
import type { EngineRulePurpose } from "../../../hosts/firewall/needed.ts";
import { engineRestart, ruleFaults } from "../../drivers/bridge.ts";
import { type BlockingRule, bridgeOutsideDockerZone } from "../../trace/firewall.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import type { Hop, Path } from "../../trace/path.ts";
import type { Loss } from "../loss.ts";

// What the engine should have written into the firewall. A missing rule blocks nothing, so each
// function names a missing rule only if that rule would have saved the packet. A missing isolation
// rule never does.

/** The engine's missing rules or zone, if they would have let the packet pass this obstacle. */
export async function missingBefore(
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

/** The engine's missing NAT rule, if a request has left its bridge and no reply has come back. */
export function missingNat(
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
      ? onHost(host.on, await ruleFaults(host, network, [service]))
      : [];
  });
  return (await Promise.all(found)).flat();
}

/** The engine looks for firewalld only when the engine starts. */
async function missingZone(graph: NamespaceGraph, bridge: Hop): Promise<Finding[]> {
  const { host } = bridge.netns;
  const network = await graph.networkOf(bridge);
  if (!network) return [];
  const what = `firewalld of ${host.name} forwards nothing from the network ${network.name}: the engine started before firewalld, and has not put its bridges into the zone docker`;
  return onHost(host.on, [problem("engine-zone", what, await engineRestart(host, network))]);
}

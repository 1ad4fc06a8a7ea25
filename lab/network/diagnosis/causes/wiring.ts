import { type Finding, withHostInFixes } from "../../../../components/internal/index.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import type { ObservedHost } from "../../../hosts/session.ts";
import { driverOf } from "../../drivers/drivers.ts";
import { cableFaults } from "../../faults/cable.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";

/**
 * Reports where the kernel's interfaces and routes differ from the engine's records or the
 * environment's declarations. These findings have the most precise fixes, because the correct state
 * is known.
 */
export async function wiringFaults(
  graph: NamespaceGraph,
  places: readonly (Netns | undefined)[],
): Promise<Finding[]> {
  const { declarations } = graph.inventory;
  const found = [...new Set(places)]
    .filter((place) => place !== undefined)
    .map(async ({ kind, host, name, containers: [owner], enter }) => {
      if (kind === "container" && owner)
        return withHostInFixes(
          host.on,
          (await ignoreProbeError(cableFaults(host, owner, undefined))) ?? [],
        );
      if (kind === "network")
        return declarations?.faultsOf(kind, host, name) ?? driverFaults(host, name);
      const isNamed = kind === "namespace" && enter.includes(name);
      return isNamed && declarations ? declarations.faultsOf(kind, host, name) : [];
    });
  return (await Promise.all(found))
    .flat()
    .filter(({ level, id }) => level === "problem" && id !== "interface-extra");
}

async function driverFaults(host: ObservedHost, name: string): Promise<Finding[]> {
  const network = (await ignoreProbeError(host.session.networks()))?.get(name);
  const findings = network && driverOf(network).findings?.(host, network);
  return withHostInFixes(host.on, (await ignoreProbeError(Promise.resolve(findings))) ?? []);
}

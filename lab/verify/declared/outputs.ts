import * as z from "zod";
import { hostId } from "../../../components/internal/index.ts";
import { Check } from "../../../stacks/checks/kinds.ts";
import { HostAccess } from "../../../stacks/settings/access.ts";
import { WORKSTATION_NODE } from "../../../stacks/topology/parts.ts";
import { Topology, type TopologyNode } from "../../../stacks/topology/topology.ts";

/**
 * The stack outputs of an environment's last `pulumi up`, which declare the environment's URLs,
 * hosts, checks and topology.
 */
export const Outputs = z.object({
  urls: z.record(z.string(), z.string()),
  notes: z.array(z.string()).optional(),
  hosts: z.record(z.string(), HostAccess),
  checks: z.array(Check),
  topology: Topology,
});
export type Outputs = z.infer<typeof Outputs>;

/**
 * True if the Docker engine of `host` stores its networks in the environment's etcd cluster.
 * Without `host`, true if any engine does.
 */
export const hasStore = ({ checks }: Pick<Outputs, "checks">, host?: string): boolean =>
  checks.some((check) => check.kind === "store" && (host === undefined || check.on === host));

/**
 * True if all objects of an environment are on remote hosts. The workstation then needs neither
 * Docker nor Linux.
 */
export const usesOnlyRemoteHosts = ({
  hosts,
  topology,
}: Pick<Outputs, "hosts" | "topology">): boolean =>
  Object.keys(hosts).length > 0 && !topology.nodes.some((node) => node.in === WORKSTATION_NODE.id);

export const hostNodeOf = ({ nodes }: Topology, on: string | undefined): TopologyNode | undefined =>
  nodes.find(({ id }) => id === hostId(on));

/** Returns the environment's etcd member on a host, or undefined if the host has none. */
export const memberNodeOf = (
  { nodes }: Topology,
  on: string | undefined,
): TopologyNode | undefined =>
  nodes.find((node) => node.kind === "member" && node.in === hostId(on));

/** True for a container or a VM that stands in for a host. */
export function isPracticeNode(topology: Topology, on: string | undefined): boolean {
  const node = hostNodeOf(topology, on);
  return node?.in !== undefined || node?.facts.machine !== undefined;
}

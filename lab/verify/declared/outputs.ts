import * as z from "zod";
import { Check } from "../../../stacks/checks/kinds.ts";
import { HostAccess } from "../../../stacks/settings/access.ts";
import { HERE } from "../../../stacks/topology/parts.ts";
import { Topology } from "../../../stacks/topology/topology.ts";

/** What an environment declares: the outputs of its last `up`. */
export const Outputs = z.object({
  urls: z.record(z.string(), z.string()),
  notes: z.array(z.string()).optional(),
  hosts: z.record(z.string(), HostAccess),
  checks: z.array(Check),
  topology: Topology,
});
export type Outputs = z.infer<typeof Outputs>;

/**
 * Whether the engine of a host, or of any, keeps its networks in the environment's etcd cluster.
 */
export const hasStore = ({ checks }: Pick<Outputs, "checks">, host?: string): boolean =>
  checks.some((check) => check.kind === "store" && (host === undefined || check.on === host));

/** Whether nothing of an environment is on this host, which then needs neither Docker nor Linux. */
export const isWhollyOnHosts = ({
  hosts,
  topology,
}: Pick<Outputs, "hosts" | "topology">): boolean =>
  Object.keys(hosts).length > 0 && !topology.nodes.some((node) => node.in === HERE.id);

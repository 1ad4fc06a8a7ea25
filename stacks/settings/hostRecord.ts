import * as z from "zod";
import { claimId, claimsOn } from "./claims.ts";
import { labsOn, usesHosts } from "./placement.ts";
import { nodeAddresses } from "./practiceNodes.ts";
import type { Config } from "./resolved.ts";

const RecordedHost = z.object({
  name: z.string(),
  /**
   * The host's permanent number, which determines the name and address of the host's overlay
   * container. Missing only for a host that was read from the Pulumi state of an older dockernet
   * release.
   */
  number: z.int().nonnegative().optional(),
  /**
   * The host's SSH address and host key. Recorded only for the user's hosts, and only while a lab
   * runs on the host.
   */
  login: z
    .object({ address: z.string(), hostKey: z.string(), identity: z.string().optional() })
    .optional(),
  /**
   * The ids of what the update has claimed on the user's host (claims.ts). Releases up to 2.0.0 have
   * recorded no claims.
   */
  claims: z.array(z.string()).optional(),
  /**
   * The practice node's kind (container or VM) and address, and the lab that the node was created
   * for, if known. Not set for the user's hosts.
   */
  practiceNode: z
    .object({ kind: z.enum(["container", "vm"]), lab: z.string().optional(), address: z.string() })
    .optional(),
});
export type RecordedHost = z.infer<typeof RecordedHost>;

/**
 * The information about the hosts that an update stores in the Pulumi state for the next update.
 * Parsing ignores unknown keys, because a later release may add keys.
 */
export const HostRecord = z.object({
  /**
   * The hosts in the order that earlier updates used, which decides roles such as swarm manager.
   * Reordering the setting `hosts` does not change this order.
   */
  hosts: z.array(RecordedHost),
  /** The name of the host that created the swarm's network and holds the redis volume. */
  swarmFirstHost: z.string().optional(),
});
export type HostRecord = z.infer<typeof HostRecord>;

/**
 * Returns the hosts' order, numbers and SSH identities under the given settings, to be stored in
 * the Pulumi state for the next update.
 */
export function hostRecordOf(config: Config): HostRecord {
  if (!usesHosts(config)) return { hosts: [] };
  const hosts = config.hosts.length > 0 ? recordOwnHosts(config) : recordPracticeNodes(config);
  const isGone = (name: string) => config.hosts.some((host) => host.name === name && host.gone);
  const first = config.labs.includes("swarm") ? hosts.find(({ name }) => !isGone(name)) : undefined;
  return { hosts, ...(first && { swarmFirstHost: first.name }) };
}

const recordOwnHosts = (config: Config): RecordedHost[] =>
  config.hosts.map(({ name, number, ssh, hostKey, identity, gone }) => {
    if (gone || labsOn(config, name).length === 0) return { name, number };
    return {
      name,
      number,
      login: { address: ssh.address, hostKey, ...(identity !== undefined && { identity }) },
      claims: claimsOn(config, name).map(claimId),
    };
  });

const recordPracticeNodes = ({ nodes }: Config): RecordedHost[] =>
  Object.entries(nodeAddresses(nodes)).map(([name, address], number) => ({
    name,
    number,
    practiceNode: { kind: nodes.kind, lab: nodes.lab, address },
  }));

import * as z from "zod";
import { labsOn, usesHosts } from "./placement.ts";
import { nodeAddresses } from "./practiceNodes.ts";
import type { Config } from "./resolved.ts";

const RecordedHost = z.object({
  name: z.string(),
  /**
   * The host's number (see `OwnHost`). Missing only in a record that was inferred from the state of
   * an older release.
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
   * Set only if the host is a practice node. `lab` is the lab that the node was created for, if
   * known.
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
   * The hosts in their established order. Reordering the setting `hosts` does not change this
   * order.
   */
  hosts: z.array(RecordedHost),
  /** The name of the host that created the swarm's network and holds the redis volume. */
  swarmFirstHost: z.string().optional(),
});
export type HostRecord = z.infer<typeof HostRecord>;

/** Returns the `HostRecord` to store in the Pulumi state for the given settings. */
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
    };
  });

const recordPracticeNodes = ({ nodes }: Config): RecordedHost[] =>
  Object.entries(nodeAddresses(nodes)).map(([name, address], number) => ({
    name,
    number,
    practiceNode: { kind: nodes.kind, lab: nodes.lab, address },
  }));

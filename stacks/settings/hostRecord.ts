import * as z from "zod";
import { labsOn, usesHosts } from "./placement.ts";
import { nodeAddresses } from "./practiceNodes.ts";
import type { Config } from "./resolved.ts";

const RecordedHost = z.object({
  name: z.string(),
  /** See `OwnHost`. Only a record that was inferred from an older state may lack the number. */
  number: z.int().nonnegative().optional(),
  /** Of one of the user's hosts, while a lab is on that host. */
  login: z
    .object({ address: z.string(), hostKey: z.string(), identity: z.string().optional() })
    .optional(),
  /** Of a practice node. `lab` is the lab that the node was made for, if that is known. */
  practiceNode: z
    .object({ kind: z.enum(["container", "vm"]), lab: z.string().optional(), address: z.string() })
    .optional(),
});
export type RecordedHost = z.infer<typeof RecordedHost>;

/**
 * What an `up` stores about its hosts, for the next `up`. Unknown keys are ignored, because a later
 * release may add some.
 */
export const HostRecord = z.object({
  /** In their order, which the order of the setting `hosts` does not change. */
  hosts: z.array(RecordedHost),
  /** The host that has created the swarm's network, and has the volume of its redis. */
  swarmFirstHost: z.string().optional(),
});
export type HostRecord = z.infer<typeof HostRecord>;

/** The record of the hosts that these settings use. */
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

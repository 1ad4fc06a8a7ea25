import { RunError } from "@pulumi/pulumi/errors.js";
import * as z from "zod";
import { hostId } from "../../components/lib/util/nodeId.ts";
import { HostAccess } from "./access.ts";
import { firstHostProblem, inRecordedOrder, withGoneLast } from "./hostOrder.ts";
import type { OwnHost } from "./hosts.ts";
import type { Existing } from "./lastOutputs.ts";
import { lastOutputs } from "./lastOutputs.ts";
import { usesHosts } from "./placement.ts";
import { nodeAddresses, type PracticeNodes } from "./practiceNodes.ts";
import type { Config } from "./resolved.ts";

/** The hosts in the outputs of the last `up`. */
const Last = z.object({
  hosts: z.record(z.string(), HostAccess),
  topology: z.object({
    nodes: z.array(
      z.object({
        id: z.string(),
        in: z.string().optional(),
        lab: z.string().optional(),
        facts: z.record(z.string(), z.string()),
      }),
    ),
  }),
});
export type Last = z.infer<typeof Last>;

/** Adds what the last `up` recorded about the hosts. Rejects settings that would replace practice nodes and lose their data. */
export function withKnownHosts(config: Config, state: readonly Existing[]): Config {
  if (!usesHosts(config)) return config;
  const last = Last.safeParse(lastOutputs(state));
  if (!last.success) return withGoneLast(config);
  const problem =
    config.hosts.length === 0 ? nodesProblem(config.nodes, last.data) : firstHostProblem(config, last.data);
  if (problem !== undefined) throw new RunError(problem);
  return withGoneLast({ ...config, hosts: inRecordedOrder(knownHosts(config, last.data), last.data) });
}

/** Returns an error message if the settings would replace a practice node and lose its data. */
export function nodesProblem(now: PracticeNodes, { topology: { nodes } }: Pick<Last, "topology">): string | undefined {
  for (const [name, address] of Object.entries(nodeAddresses(now))) {
    const host = nodes.find(({ id }) => [hostId(name), `machine:${name}`].includes(id)); // the latter in the first release
    const container = nodes.find(({ id }) => id === host?.in);
    if (!host || !(container || host.facts.machine)) continue;
    const [lab = now.lab, kind] = [container?.lab, container ? "container" : "vm"];
    if (lab === now.lab && kind === now.kind && host.facts.address === address) continue;
    return (
      `${now.lab}: ${name} would be replaced and lose its data: it is a ${kind} of the lab ${lab} at ${host.facts.address}, and the settings ` +
      `ask for a ${now.kind} of the lab ${now.lab} at ${address}. Revert the settings, or discard the data first: npx pulumi destroy, or npm start ` +
      `without ${lab} in labs`
    );
  }
  return undefined;
}

/**
 * Sets `identity` on hosts whose address has changed. A host with the same host key is the same machine and keeps its
 * resources. If both the key and the address changed, it is a new machine.
 */
export const knownHosts = ({ labs, hosts }: Pick<Config, "labs" | "hosts">, last: Last): OwnHost[] =>
  hosts.map((host) => {
    const known = last.hosts[host.name];
    if (!known || host.gone) return host;
    const hasMoved = known.address !== host.ssh.address;
    if (hasMoved && keyOf(known.hostKey) !== keyOf(host.hostKey)) return host;
    if (hasMoved && labs.includes("swarm")) {
      throw new RunError(
        `hosts: the nodes of a swarm know ${host.name} by its old address: change it back to ${known.address}`,
      );
    }
    const { identity = known.address } = known;
    return identity === host.ssh.address ? host : { ...host, identity };
  });

const keyOf = (hostKey: string): string | undefined => hostKey.split(/\s+/)[1];

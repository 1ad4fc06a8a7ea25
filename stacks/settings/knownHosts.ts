import * as pulumi from "@pulumi/pulumi";
import * as z from "zod";
import { HostAccess } from "../checks/schema.ts";
import { describedLab } from "../labs/index.ts";
import { hostId } from "../topology/nodeId.ts";
import { type Config, nodeAddresses, type PracticeNodes } from "./config.ts";
import type { OwnHost } from "./hosts.ts";

/** What the stack's outputs say of the hosts of the last `up`. */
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

/** The settings, with what the last `up` knows of the hosts. Refuses those that would replace practice nodes with their data. */
export async function withKnownHosts(config: Config): Promise<Config> {
  if (!config.labs.some((lab) => describedLab(lab).hosts?.(config.settings[lab]) !== undefined)) return config;
  const [organization, project, stack] = [pulumi.getOrganization(), pulumi.getProject(), pulumi.getStack()];
  // Backends without organizations have this word for theirs, and some take no other name than the stack's.
  const name = organization === "organization" ? stack : `${organization}/${project}/${stack}`;
  const { outputs } = await pulumi.runtime.invoke("pulumi:pulumi:readStackOutputs", { name });
  const last = Last.safeParse(outputs);
  if (!last.success) return config;
  const problem = config.hosts.length === 0 ? nodesProblem(config.nodes, last.data) : undefined;
  if (problem !== undefined) throw new pulumi.RunError(problem);
  return { ...config, hosts: knownHosts(config, last.data) };
}

/** Why practice nodes can't become what the settings say: their data would stay with those of the last `up`. */
export function nodesProblem(now: PracticeNodes, { topology: { nodes } }: Pick<Last, "topology">): string | undefined {
  for (const [name, address] of Object.entries(nodeAddresses(now))) {
    const host = nodes.find(({ id }) => [hostId(name), `machine:${name}`].includes(id)); // the latter in the first release
    const container = nodes.find(({ id }) => id === host?.in);
    if (!host || !(container || host.facts.machine)) continue;
    const [lab = now.lab, kind] = [container?.lab, container ? "container" : "vm"];
    if (lab === now.lab && kind === now.kind && host.facts.address === address) continue;
    return (
      `${now.lab}: ${name} would be replaced, without its data: it is a ${kind} of the lab ${lab} at ${host.facts.address}, and the settings ` +
      `ask for a ${now.kind} of the lab ${now.lab} at ${address}. Set that back, or discard the data first: npx pulumi destroy, or npm start ` +
      `without ${lab} in labs`
    );
  }
  return undefined;
}

/**
 * Gives hosts that have another address than at first their identity. With its old host key a host is the same machine, and
 * keeps what is on it; with another key and another address it is another machine.
 */
export const knownHosts = ({ labs, hosts }: Pick<Config, "labs" | "hosts">, last: Last): OwnHost[] =>
  hosts.map((host) => {
    const known = last.hosts[host.name];
    if (!known || host.gone) return host;
    const hasMoved = known.address !== host.ssh.address;
    if (hasMoved && keyOf(known.hostKey) !== keyOf(host.hostKey)) return host;
    if (hasMoved && labs.includes("swarm")) {
      throw new pulumi.RunError(
        `hosts: the nodes of a swarm know ${host.name} by its old address: give it ${known.address} again`,
      );
    }
    const { identity = known.address } = known;
    return identity === host.ssh.address ? host : { ...host, identity };
  });

const keyOf = (hostKey: string): string | undefined => hostKey.split(/\s+/)[1];

import * as z from "zod";
import { hostOf, nodeId, parseNodeId } from "../../components/lib/util/nodeId.ts";
import { OUTSIDER, overlayContainer } from "../checks/overlayNames.ts";
import { MOST_HOSTS } from "../settings/fields.ts";
import type { HostRecord, RecordedHost } from "../settings/hostRecord.ts";

// Needed by: states of 1.0.0 and of all 0.1.0 releases. They have no record of their hosts, so it
// is inferred from their outputs.

const Node = z.object({
  id: z.string(),
  in: z.string().optional(),
  lab: z.string().optional(),
  facts: z.record(z.string(), z.string()),
});
type Node = z.infer<typeof Node>;

const Login = z.object({
  address: z.string(),
  hostKey: z.string(),
  identity: z.string().optional(),
});

const OlderOutputs = z.object({
  hosts: z.record(z.string(), Login),
  topology: z.object({ nodes: z.array(Node) }),
});

/** Reads the outputs of an older state as a record of its hosts. */
export const InferredHostRecord = OlderOutputs.transform(
  ({ hosts: logins, topology: { nodes } }): HostRecord => {
    const hosts = nodes.flatMap((node): RecordedHost[] => {
      const name = hostNameOf(node);
      if (name === undefined) return [];
      return [
        {
          name,
          number: numberOf(name, nodes),
          login: logins[name],
          practiceNode: practiceNodeOf(node, nodes),
        },
      ];
    });
    const hasOutsider = (host: string) =>
      nodes.some(({ id, lab }) => lab === "swarm" && id === nodeId("container", OUTSIDER, host));
    return { hosts, swarmFirstHost: hosts.find(({ name }) => hasOutsider(name))?.name };
  },
);

/**
 * Undefined for other nodes, and for the host that runs Pulumi. The first release calls a host a
 * machine.
 */
function hostNameOf({ id }: Node): string | undefined {
  const { kind, name } = parseNodeId(id);
  if (kind === "machine") return name || undefined;
  return kind === "host" ? hostOf(id) : undefined;
}

/** The number is part of the name of the host's container on the overlay. */
function numberOf(host: string, nodes: readonly Node[]): number | undefined {
  const numbers = Array.from({ length: MOST_HOSTS }, (_, number) => number);
  return numbers.find((number) =>
    nodes.some(({ id }) => id === nodeId("container", overlayContainer(number), host)),
  );
}

function practiceNodeOf(host: Node, nodes: readonly Node[]): RecordedHost["practiceNode"] {
  const { address = "", machine } = host.facts;
  const container = nodes.find(({ id }) => id === host.in);
  if (container) return { kind: "container", lab: container.lab, address };
  return machine ? { kind: "vm", address } : undefined;
}

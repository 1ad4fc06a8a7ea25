import * as z from "zod";
import { hostOf, nodeId, parseNodeId } from "../../components/internal/index.ts";
import { OUTSIDER, overlayContainer } from "../checks/overlayNames.ts";
import type { HostRecord, RecordedHost } from "../settings/hostRecord.ts";
import { MAX_HOSTS } from "../values/fields.ts";

// Needed by: Pulumi states written by 1.0.0 and by all 0.1.0 releases. These states do not store
// the hosts' order, numbers and logins for the next update (`HostRecord`), so this file infers that
// information from the stack's outputs.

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

/**
 * A schema that converts the stack outputs of an older release into the list of hosts that current
 * releases store in the Pulumi state (`HostRecord`).
 */
export const InferredHostRecord = OlderOutputs.transform(
  ({ hosts: logins, topology: { nodes } }): HostRecord => {
    const hosts: RecordedHost[] = [];
    for (const node of nodes) {
      const name = hostNameOf(node);
      if (name === undefined) continue;
      hosts.push({
        name,
        number: numberOf(name, nodes),
        login: logins[name],
        practiceNode: practiceNodeOf(node, nodes),
      });
    }
    const hasOutsider = (host: string) =>
      nodes.some(({ id, lab }) => lab === "swarm" && id === nodeId("container", OUTSIDER, host));
    return { hosts, swarmFirstHost: hosts.find(({ name }) => hasOutsider(name))?.name };
  },
);

/**
 * Returns the host name of a topology node, or undefined if the node is the workstation or is not a
 * host. In the first release, host nodes have the kind `machine`.
 */
function hostNameOf({ id }: Node): string | undefined {
  const { kind, name } = parseNodeId(id);
  if (kind === "machine") return name || undefined;
  return kind === "host" ? hostOf(id) : undefined;
}

/** Infers a host's number from the name of the host's overlay container (test12 means number 0). */
function numberOf(host: string, nodes: readonly Node[]): number | undefined {
  const numbers = Array.from({ length: MAX_HOSTS }, (_, number) => number);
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

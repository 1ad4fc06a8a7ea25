import * as z from "zod";
import { LINK_KINDS, NODE_KINDS, type TopologyPart, WORKSTATION_NODE } from "./parts.ts";

/**
 * The displayed properties of a topology node or link, as names and values, such as `subnet` and
 * `10.1.0.0/24`.
 *
 * Facts of nodes:
 * - container: `image` (the image's short name) and `listens` (the port and protocol inside the
 *   container). Containers of the lab `app` also have `service` (the Compose service), `oneOff`
 *   (set if the container may have exited normally) and `anyPorts` (the ports for which Docker
 *   picks the host port).
 * - host: `address` (at which the other hosts reach this host) and `machine` (the VM's name, if the
 *   host is a practice VM).
 * - namespace of a simulated outside host: `listens` and `keeper` (the container that keeps the
 *   namespace alive).
 * - network: `driver`, `subnet`, `gateway` and `interface` (the bridge's name, if known). A macvlan
 *   network also has `parent` (an interface of the host).
 * - port: `address` and `port`.
 * - etcd member: `client` and `peer` (the URLs that the member advertises).
 *
 * Facts of links:
 * - `veth`: `fromInterface`, `fromAddress`, `toInterface` and `toAddress`, each only if known. The
 *   addresses of a veth pair between two namespaces include the prefix length.
 * - `macvlan`: `fromInterface`, and also `fromAddress` if the link starts at a container.
 * - `publish`: `port` (the container's port).
 * - `vxlan`: `fromAddress` and `toAddress` (the hosts' addresses), and `port`.
 * - `peer` and `store`: `url`.
 * - `link`: `alias` (the name under which the `from` container resolves the `to` container).
 */
const Facts = z.record(z.string(), z.string());

/**
 * An object in the topology of an environment. The kinds are:
 *
 * - `host`: the workstation (id `host:`), one of the user's hosts, or a practice node (id
 *   `host:docker-node1`).
 * - `container`: a container on a host.
 * - `namespace`: a network namespace that belongs to no container. The namespace of a simulated
 *   outside host has no `in` field.
 * - `network`: a network's bridge on one host. An overlay network has one node for each host, and a
 *   macvlan network has a node but no bridge. Docker's network `host` stands for the host's network
 *   namespace, and the network `none` has no kernel object at all.
 * - `port`: a host address and port that forward to a container.
 * - `member`: a member of an etcd cluster.
 *
 * A practice node appears as two nodes. `container:docker-node1` is the container that the
 * workstation's engine runs and that a veth pair connects to the LAN. `host:docker-node1` is the
 * host `in` that container.
 */
export const TopologyNode = z.strictObject({
  /**
   * The node's id, unique in the environment: `KIND:NAME`, followed by `@HOST` unless the object is
   * on the workstation or is itself a host (see components/internal/util/nodeId.ts).
   */
  id: z.string(),
  kind: z.enum(NODE_KINDS),
  /** The object's name on the Docker engine or in the kernel. */
  name: z.string(),
  /**
   * The lab that created the object. Undefined for nodes that labs share: hosts and Docker's
   * built-in networks.
   */
  lab: z.string().optional(),
  /**
   * The id of the node that contains this node. Undefined for a node outside all hosts, and for a
   * host, unless the host is a practice node that runs in a container.
   */
  in: z.string().optional(),
  facts: Facts,
});
export type TopologyNode = z.infer<typeof TopologyNode>;

/**
 * A connection between two topology nodes. The kinds are:
 *
 * - `veth`: a veth pair, from a container to the bridge of its network, or between two namespaces
 *   or hosts
 * - `macvlan`: from a container to its macvlan network, or from a macvlan network to the namespace
 *   at the far end of the parent interface's veth pair
 * - `shares`: from a container to the host or the container whose network namespace it uses
 * - `attached`: from a container to Docker's network `none`, which involves no veth pair
 * - `publish`: from a host port to the container that the port forwards to
 * - `vxlan`: a tunnel between the bridges of an overlay network on two hosts
 * - `peer`: between two members of an etcd cluster
 * - `store`: from a host to the etcd member in which the host's engine stores its networks
 * - `link`: a legacy container link, which lets the `from` container resolve the name of `to`
 */
export const TopologyLink = z.strictObject({
  kind: z.enum(LINK_KINDS),
  from: z.string(),
  to: z.string(),
  facts: Facts,
});
export type TopologyLink = z.infer<typeof TopologyLink>;

/**
 * The topology that an environment should have, computed from the settings without contacting any
 * host.
 */
export const Topology = z
  .strictObject({ nodes: z.array(TopologyNode), links: z.array(TopologyLink) })
  .superRefine(({ nodes, links }, context) => {
    const ids = new Set(nodes.map(({ id }) => id));
    if (ids.size < nodes.length) context.addIssue("expected each id once");
    const named = [...nodes.map((node) => node.in), ...links.flatMap(({ from, to }) => [from, to])];
    for (const id of named)
      if (id !== undefined && !ids.has(id)) context.addIssue(`there is no node ${id}`);
  });
export type Topology = z.infer<typeof Topology>;

/**
 * Merges the topology parts of all labs into one topology. Each node is tagged with the name of its
 * lab, except shared nodes, which have no lab and appear only once.
 */
export function joinParts(
  labs: readonly { readonly name: string; readonly parts: readonly TopologyPart[] }[],
): Topology {
  const all = labs.flatMap(({ name, parts }) => parts.map((part) => ({ lab: name, ...part })));
  const shared = new Map(
    [WORKSTATION_NODE, ...all.flatMap((part) => part.shared ?? [])].map((each) => [each.id, each]),
  );
  return Topology.parse({
    nodes: [
      ...shared.values(),
      ...all.flatMap(({ lab, nodes = [] }) => nodes.map((each) => ({ ...each, lab }))),
    ],
    links: all.flatMap(({ links = [] }) => links),
  });
}

import * as z from "zod";
import { type Topology, TopologyLink, TopologyNode } from "../../../stacks/topology/topology.ts";

/**
 * The live state of a node or link in the topology.
 *
 * - `up`: the object exists and works.
 * - `down`: the object exists but does not work.
 * - `missing`: the settings declare the object, but the object does not exist.
 * - `unexpected`: the object carries the environment's labels, but the settings do not declare it.
 * - `undeclared`: the object is someone else's container on one of the environment's networks, or a
 *   link that the settings do not declare.
 * - `unknown`: the object was not inspected, or could not be inspected.
 */
export const State = z.enum(["up", "down", "missing", "unexpected", "undeclared", "unknown"]);
export type State = z.infer<typeof State>;

/** The fields that inspecting the hosts adds to every topology node and link. */
const liveFields = {
  state: State,
  /**
   * The facts observed on the host. The keys are the fact names of {@link TopologyNode} and
   * {@link TopologyLink}, plus these:
   *
   * - `address`, `mac`, `health`, `status`, `published`: the object's current values.
   * - `id`: the object's id in the Docker engine.
   * - `role`: an etcd member's role.
   * - `vni`, `mtu`, `fdb`: the VXLAN id, MTU and forwarding table of an overlay network's bridge.
   * - `fromMac`, `toMac`: the MAC addresses at the two ends of a link.
   * - `rxPackets`, `txPackets`: the packet counters at a link's `from` end.
   * - `route`: a host's default route.
   * - `nat`: the firewall rule that translates the addresses of a network or published port.
   * - `isolation`: the firewall rule that isolates a network's bridge from other bridges.
   * - `symptom`: the symptom of the running drill.
   */
  live: z.record(z.string(), z.string()),
  /** The ids of the failed checks that test this node or link. */
  failed: z.array(z.string()),
};

export const ModelNode = TopologyNode.extend(liveFields);
export type ModelNode = z.infer<typeof ModelNode>;

/**
 * A topology link with its live state. The link's `id` has the form `KIND:FROM->TO`, and is unique
 * among all nodes and links.
 */
export const ModelLink = TopologyLink.extend({ id: z.string(), ...liveFields });
export type ModelLink = z.infer<typeof ModelLink>;

/** The result of a check, with the ids of the nodes and links that the check tests. */
export const ModelCheck = z.strictObject({
  id: z.string(),
  row: z.string(),
  lab: z.string(),
  title: z.string(),
  passed: z.boolean(),
  actual: z.string(),
  nodes: z.array(z.string()),
  links: z.array(z.string()),
});
export type ModelCheck = z.infer<typeof ModelCheck>;

/**
 * An environment's topology with its live state. `lab graph` draws every diagram from this model,
 * and prints the model as its JSON output.
 */
export const Model = z.strictObject({
  environment: z.string(),
  /**
   * True if the hosts were inspected. If false, every node and link has the state `unknown`, and
   * the list of checks is empty.
   */
  live: z.boolean(),
  /**
   * The time at which the hosts were inspected, in ISO 8601. Omitted if the hosts were not
   * inspected, so that the same Pulumi state always produces the same output.
   */
  generatedAt: z.string().optional(),
  nodes: z.array(ModelNode),
  links: z.array(ModelLink),
  checks: z.array(ModelCheck),
});
export type Model = z.infer<typeof Model>;

export const linkId = ({ kind, from, to }: Pick<TopologyLink, "kind" | "from" | "to">): string =>
  `${kind}:${from}->${to}`;

const notInspected = () => ({ state: "unknown" as const, live: {}, failed: [] });

export const offlineModel = (environment: string, { nodes, links }: Topology): Model => ({
  environment,
  live: false,
  nodes: nodes.map((node) => ({ ...node, ...notInspected() })),
  links: links.map((link) => ({ ...link, id: linkId(link), ...notInspected() })),
  checks: [],
});

/**
 * Returns one fact of a node or link: the value observed on the host, or else the value from the
 * settings.
 */
export const factOf = ({ live, facts }: ModelNode | ModelLink, name: string): string | undefined =>
  live[name] ?? facts[name];

/**
 * Filters a topology model to the given labs. Keeps the labs' nodes, the nodes that contain those
 * nodes, the connected nodes that belong to no lab, and the links between all kept nodes.
 */
export function filterModelToLabs(model: Model, labs: readonly string[]): Model {
  const byId = new Map(model.nodes.map((node) => [node.id, node]));
  const kept = new Set<string>();
  const keep = (id: string | undefined) => {
    if (id === undefined || kept.has(id)) return;
    kept.add(id);
    keep(byId.get(id)?.in);
  };
  const labNodeIds = new Set(
    model.nodes.filter(({ lab }) => lab !== undefined && labs.includes(lab)).map(({ id }) => id),
  );
  for (const id of labNodeIds) keep(id);
  for (const { from, to } of model.links) {
    if (labNodeIds.has(from) && byId.get(to)?.lab === undefined) keep(to);
    if (labNodeIds.has(to) && byId.get(from)?.lab === undefined) keep(from);
  }
  return {
    ...model,
    nodes: model.nodes.filter(({ id }) => kept.has(id)),
    links: model.links.filter(({ from, to }) => kept.has(from) && kept.has(to)),
    checks: model.checks.filter(({ lab }) => labs.includes(lab)),
  };
}

/**
 * A packet path that was traced from the kernels' networking state. `steps` lists the nodes after
 * the sender, and `blocked` gives the reason if the packet cannot arrive.
 */
export interface LivePath {
  readonly steps: readonly { readonly to: string; readonly by: string }[];
  readonly blocked: string | undefined;
}

/**
 * The traced packet paths. Each key is the sender's node id and the receiver's node id, separated
 * by a space.
 */
export type LivePaths = Readonly<Record<string, LivePath>>;

import { isDeepStrictEqual } from "node:util";
import {
  GWBRIDGE,
  hostOf,
  parseNodeId,
  stripControlCharacters,
} from "../../components/internal/index.ts";
import { Topology, type TopologyLink, type TopologyNode } from "./topology.ts";

/** The kinds of objects that a host's block lists, in the block's order, with their labels. */
const LABELS = {
  member: "etcd",
  namespace: "namespace",
  network: "network",
  container: "container",
} as const;

/** True if a recorded topology is missing or unreadable, or has other nodes or links. */
export function differsFromRecorded(topology: Topology, recorded: unknown): boolean {
  const parsed = Topology.safeParse(recorded);
  return !parsed.success || !isDeepStrictEqual(unordered(topology), unordered(parsed.data));
}

const unordered = ({ nodes, links }: Topology) => new Set([...nodes, ...links]);

/**
 * Describes what the labs build: one block for each host, and one block for the swarm's services.
 * Docker's built-in networks have no line of their own.
 */
export function overviewOf(topology: Topology): string[] {
  const hosts = topology.nodes.filter(({ kind }) => kind === "host");
  return [...hosts.flatMap((host) => hostBlock(topology, host)), ...servicesBlock(topology)];
}

function hostBlock(topology: Topology, host: TopologyNode): string[] {
  const objects = topology.nodes.filter(
    (node) => node.in === host.id && node.lab !== undefined && !isServiceTask(node),
  );
  const lines = Object.entries(LABELS).flatMap(([kind, label]) =>
    objects
      .filter((node) => node.kind === kind)
      .map((node) => line(label, describe(topology, node))),
  );
  const { address } = host.facts;
  return block(address === undefined ? host.name : `${host.name} (${address})`, lines);
}

/** A service of the swarm's hit counter has a node in the topology for its task on each host. */
const isServiceTask = ({ kind, lab, facts }: TopologyNode): boolean =>
  kind === "container" && lab === "swarm" && (facts.image === "web" || facts.image === "redis");

function servicesBlock(topology: Topology): string[] {
  const tasks = topology.nodes.filter(isServiceTask);
  const services = new Map(tasks.map((task) => [task.name, task]));
  const lines = [...services].map(([name, task]) => {
    const hosts = tasks.filter((each) => each.name === name).map(({ id }) => hostOf(id));
    return line("service", `${describeContainer(topology, task)}; tasks on ${hosts.join(", ")}`);
  });
  return block("swarm", lines);
}

function describe(topology: Topology, node: TopologyNode): string {
  const { kind, name, facts } = node;
  if (kind === "container") return describeContainer(topology, node);
  if (kind === "member") return `member ${name} at ${facts.client}`;
  if (kind === "network")
    return `${name} (${[facts.driver, facts.subnet].filter(Boolean).join(", ")})`;
  return name;
}

function describeContainer({ links }: Topology, { id, name, facts }: TopologyNode): string {
  const networks = links.filter(({ from }) => from === id).flatMap(networkAtEndOf);
  const fixedPorts = links
    .filter(({ kind, to }) => kind === "publish" && to === id)
    .map((link) => `${parseNodeId(link.from).name}->${link.facts.port}`);
  const chosenPorts = facts.anyPorts?.split(" ").map((port) => `any port->${port}`) ?? [];
  const ports = [...fixedPorts, ...chosenPorts];
  const placed = `${name} on ${networks.join(", ")}`;
  return ports.length === 0 ? placed : `${placed}; publishes ${ports.join(", ")}`;
}

/** Returns the network that a container's link leads to, as `docker run --network` names it. */
function networkAtEndOf({ kind, to }: TopologyLink): string[] {
  const end = parseNodeId(to);
  if (kind === "shares") return [end.kind === "host" ? "host" : `container:${end.name}`];
  // Docker attaches the containers of an overlay to docker_gwbridge by itself.
  return end.kind === "network" && end.name !== GWBRIDGE ? [end.name] : [];
}

const LABEL_WIDTH = Math.max(...Object.values(LABELS).map((label) => label.length));

const line = (label: string, text: string): string =>
  `  ${label.padEnd(LABEL_WIDTH)}  ${stripControlCharacters(text)}`;

const block = (heading: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${heading}:`, ...lines];

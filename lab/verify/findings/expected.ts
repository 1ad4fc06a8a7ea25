import { GWBRIDGE, nodeId } from "../../../components/internal/index.ts";
import { INTERFACE_LINKS } from "../../../stacks/topology/parts.ts";
import type { Topology, TopologyLink } from "../../../stacks/topology/topology.ts";
import type { Container } from "../../hosts/containers.ts";
import type { ExpectedInterfaces } from "../../network/faults/cable.ts";

/** The expected properties of a container, as recorded in the Pulumi state. */
export interface ExpectedContainer extends ExpectedInterfaces {
  /** The container's networks. The network of eth0 comes first. */
  readonly networks: readonly string[];
  /** The container's published ports, as `ADDRESS:PORT->PORT/tcp`. */
  readonly published: readonly string[];
  /** The container's ports that are published on a host port chosen by Docker, as `PORT/tcp`. */
  readonly anyPorts: readonly string[];
  /** True if the container is a one-off job, so that exiting with code 0 is not a fault. */
  readonly isOneOff: boolean;
  /** The aliases of the container's legacy links (`docker run --link`). */
  readonly links: readonly string[];
}

const CONNECTIONS: readonly TopologyLink["kind"][] = INTERFACE_LINKS;

/**
 * Returns the expected properties of a container, or undefined if the topology in the Pulumi state
 * has no such container.
 */
export function expectedContainerOf(
  { nodes, links }: Topology,
  name: string,
  on: string | undefined,
): ExpectedContainer | undefined {
  const id = nodeId("container", name, on);
  const node = nodes.find((each) => each.id === id);
  if (!node) return undefined;
  const nodeOf = (other: string) => nodes.find((each) => each.id === other);
  const outgoing = links.filter(({ from }) => from === id);
  const networks = outgoing.flatMap(({ to }) => {
    const end = nodeOf(to);
    return end?.kind === "network" ? [end.name] : [];
  });
  const shares = outgoing.find(({ kind }) => kind === "shares");
  const connections = outgoing.filter(({ kind }) => CONNECTIONS.includes(kind));
  return {
    networks: shares && nodeOf(shares.to)?.kind === "host" ? ["host"] : networks,
    published: links
      .filter(({ kind, to }) => kind === "publish" && to === id)
      .map(({ from, facts }) => `${nodeOf(from)?.name}->${facts.port}`)
      .sort(),
    isOneOff: node.facts.oneOff !== undefined,
    anyPorts: node.facts.anyPorts?.split(" ") ?? [],
    // Expect no particular interfaces in a container that shares a network namespace, or in a
    // container of the user's Compose service, which may create extra interfaces as a VPN client
    // does.
    interfaces:
      shares || node.facts.service !== undefined
        ? undefined
        : ["lo", ...connections.map(({ facts }, index) => facts.fromInterface ?? `eth${index}`)],
    isPracticeNode: nodes.some(({ kind, in: within }) => kind === "host" && within === id),
    links: outgoing.filter(({ kind }) => kind === "link").map(({ facts }) => facts.alias ?? ""),
  };
}

/** One end of a veth pair between two network namespaces, as recorded in the Pulumi state. */
export interface ExpectedVethEnd {
  readonly interface: string;
  /** The IP address of this end of the veth pair, in CIDR notation. */
  readonly address: string;
  /** The namespace and interface name of the other end of the veth pair. */
  readonly other: { readonly namespace: string; readonly interface: string };
}

/**
 * Returns the veth ends that a network namespace should have, or undefined if the topology in the
 * Pulumi state has no such namespace.
 */
export function expectedVethEnds(
  { nodes, links }: Topology,
  name: string,
  on: string | undefined,
): ExpectedVethEnd[] | undefined {
  const id = nodeId("namespace", name, on);
  if (!nodes.some((each) => each.id === id)) return undefined;
  const nameOf = (other: string) => nodes.find((each) => each.id === other)?.name ?? other;
  const end = (near: "from" | "to", { from, to, facts }: TopologyLink): ExpectedVethEnd => {
    const far = near === "from" ? "to" : "from";
    return {
      interface: facts[`${near}Interface`] ?? "",
      address: facts[`${near}Address`] ?? "",
      other: {
        namespace: nameOf(near === "from" ? to : from),
        interface: facts[`${far}Interface`] ?? "",
      },
    };
  };
  const ends: ExpectedVethEnd[] = [];
  for (const link of links) {
    if (link.kind !== "veth") continue;
    if (link.from === id) ends.push(end("from", link));
    else if (link.to === id) ends.push(end("to", link));
  }
  return ends;
}

/**
 * Returns the networks that the engine should list for a container. The engine never lists
 * docker_gwbridge for a container on an overlay network, so that bridge is left out.
 */
export const wantedNetworks = ({ networks }: Pick<ExpectedContainer, "networks">): string[] =>
  networks.filter((network) => network !== GWBRIDGE);

export const missingNetworks = (
  { addresses }: Pick<Container, "addresses">,
  expected: Pick<ExpectedContainer, "networks">,
): string[] => wantedNetworks(expected).filter((network) => !(network in addresses));

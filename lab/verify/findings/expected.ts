import { nodeId } from "../../../components/lib/util/nodeId.ts";
import { INTERFACE_LINKS } from "../../../stacks/topology/parts.ts";
import type { Topology, TopologyLink } from "../../../stacks/topology/topology.ts";
import type { ExpectedInterfaces } from "../../network/faults/cable.ts";

/** A container as recorded in the state. */
export interface ExpectedContainer extends ExpectedInterfaces {
  readonly lab: string | undefined;
  /** Its networks, that of eth0 first. */
  readonly networks: readonly string[];
  /** Its published ports, as `ADDRESS:PORT->PORT/tcp`. */
  readonly published: readonly string[];
  /** Its ports for which the engine chooses the host's port, as `PORT/tcp`. */
  readonly anyPorts: readonly string[];
  /** True if an exit with code 0 is no fault. */
  readonly isOneOff: boolean;
  /** Aliases of its legacy links. */
  readonly links: readonly string[];
}

const CONNECTIONS: readonly TopologyLink["kind"][] = INTERFACE_LINKS;

/** Returns a container as recorded in the state; undefined if it is not recorded. */
export function expectedOf(
  { nodes, links }: Topology,
  name: string,
  on: string | undefined,
): ExpectedContainer | undefined {
  const id = nodeId("container", name, on);
  const node = nodes.find((each) => each.id === id);
  if (!node) return undefined;
  const nodeOf = (other: string) => nodes.find((each) => each.id === other);
  const own = links.filter(({ from }) => from === id);
  const networks = own.flatMap(({ to }) => {
    const end = nodeOf(to);
    return end?.kind === "network" ? [end.name] : [];
  });
  const shares = own.find(({ kind }) => kind === "shares");
  const connections = own.filter(({ kind }) => CONNECTIONS.includes(kind));
  return {
    lab: node.lab,
    networks: shares && nodeOf(shares.to)?.kind === "host" ? ["host"] : networks,
    published: links
      .filter(({ kind, to }) => kind === "publish" && to === id)
      .map(({ from, facts }) => `${nodeOf(from)?.name}->${facts.port}`)
      .sort(),
    isOneOff: node.facts.oneOff !== undefined,
    anyPorts: node.facts.anyPorts?.split(" ") ?? [],
    // A user's service may create interfaces, as a VPN client does.
    interfaces:
      shares || node.facts.service !== undefined
        ? undefined
        : ["lo", ...connections.map(({ facts }, index) => facts.fromInterface ?? `eth${index}`)],
    isPracticeNode: nodes.some(({ kind, in: within }) => kind === "host" && within === id),
    links: own.flatMap(({ kind, facts }) => (kind === "link" ? [facts.alias ?? ""] : [])),
  };
}

/** One end of a veth pair between two namespaces, as recorded in the state. */
export interface ExpectedEnd {
  readonly interface: string;
  /** With prefix length. */
  readonly address: string;
  /** The other end, and the name of its namespace. */
  readonly other: { readonly namespace: string; readonly interface: string };
}

/** Returns the recorded veth ends in a namespace; undefined if the namespace is not recorded. */
export function endsOf(
  { nodes, links }: Topology,
  name: string,
  on: string | undefined,
): ExpectedEnd[] | undefined {
  const id = nodeId("namespace", name, on);
  if (!nodes.some((each) => each.id === id)) return undefined;
  const nameOf = (other: string) => nodes.find((each) => each.id === other)?.name ?? other;
  const end = (mine: "from" | "to", { from, to, facts }: TopologyLink): ExpectedEnd => {
    const far = mine === "from" ? "to" : "from";
    return {
      interface: facts[`${mine}Interface`] ?? "",
      address: facts[`${mine}Address`] ?? "",
      other: {
        namespace: nameOf(mine === "from" ? to : from),
        interface: facts[`${far}Interface`] ?? "",
      },
    };
  };
  return links
    .filter(({ kind }) => kind === "veth")
    .flatMap((link) =>
      link.from === id ? [end("from", link)] : link.to === id ? [end("to", link)] : [],
    );
}

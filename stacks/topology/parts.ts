import { GWBRIDGE, PARENT_DRIVERS } from "../../components/lib/util/dockerNames.ts";
import { hostId, nodeId } from "../../components/lib/util/nodeId.ts";

/** Described in stacks/topology/topology.ts. */
export const NODE_KINDS = ["host", "container", "namespace", "network", "port", "member"] as const;
/** The links that are an interface of the node where they start. */
export const INTERFACE_LINKS = ["veth", ...PARENT_DRIVERS] as const;
export const LINK_KINDS = [
  ...INTERFACE_LINKS,
  "shares",
  "attached",
  "publish",
  "vxlan",
  "peer",
  "store",
  "link",
] as const;

interface PartNode {
  readonly id: string;
  readonly kind: (typeof NODE_KINDS)[number];
  readonly name: string;
  readonly in?: string;
  readonly facts: Record<string, string>;
}

interface PartLink {
  readonly kind: (typeof LINK_KINDS)[number];
  readonly from: string;
  readonly to: string;
  readonly facts: Record<string, string>;
}

/**
 * A part of a topology. It holds only plain values, so it is known before anything is created.
 * `shared` lists the nodes that other labs may also have.
 */
export interface TopologyPart {
  readonly nodes?: readonly PartNode[];
  readonly shared?: readonly PartNode[];
  readonly links?: readonly PartLink[];
}

/** A host by its name; undefined is the one that runs Pulumi. */
export type HostName = string | undefined;

/** An engine's built-in networks. */
const ENGINE_NETWORKS = {
  bridge: { driver: "bridge", interface: "docker0" },
  none: { driver: "null" },
  host: { driver: "host" },
  /**
   * Carries outbound traffic of overlay containers. The engine creates it for the first such
   * container.
   */
  [GWBRIDGE]: { driver: "bridge", interface: GWBRIDGE },
};
type EngineNetwork = keyof typeof ENGINE_NETWORKS;

export const node = (
  kind: PartNode["kind"],
  name: string,
  on: HostName,
  facts: Record<string, string>,
): PartNode => ({
  id: nodeId(kind, name, on),
  kind,
  name,
  in: hostId(on),
  facts,
});

export const HERE: PartNode = { id: hostId(undefined), kind: "host", name: "this host", facts: {} };

/** The local container or VM that runs a practice node. */
type Made = { readonly container: string } | { readonly machine: string };

/** A host of the environment; `made` is set for a practice node. */
export const hostPart = (name: string, address: string, made?: Made): TopologyPart => ({
  shared: [
    {
      id: hostId(name),
      kind: "host",
      name,
      ...(made && "container" in made && { in: nodeId("container", made.container, undefined) }),
      facts: { address, ...(made && "machine" in made && { machine: made.machine }) },
    },
  ],
});

export const networkPart = (
  name: string,
  facts: Record<string, string>,
  on?: string,
): TopologyPart => ({
  nodes: [node("network", name, on, facts)],
});

/** A network whose parent is its host's end of the veth pair to the outside namespace `lan`. */
export const parentNetworkPart = (
  driver: (typeof PARENT_DRIVERS)[number],
  name: string,
  {
    parent,
    ...facts
  }: { readonly parent: string; readonly subnet: string; readonly gateway: string },
  lan: string,
  on?: HostName,
): TopologyPart => {
  const network = node("network", name, on, { driver, ...facts, parent });
  const to = nodeId("namespace", lan, on);
  return {
    nodes: [network],
    links: [{ kind: driver, from: network.id, to, facts: { fromInterface: parent } }],
  };
};

export interface ContainerPart {
  readonly name: string;
  /** The service name of its image. */
  readonly image: string;
  /**
   * The networks it is on: one of the engine's own, or a user-defined one. The first is its eth0.
   */
  readonly networks: readonly string[];
  /** The address that the settings give it on the first network. */
  readonly address?: string;
  /**
   * How it connects to a user-defined network: a veth pair to the bridge, or an interface on the
   * parent.
   * @default "veth"
   */
  readonly by?: (typeof INTERFACE_LINKS)[number];
  readonly listens?: number;
  readonly on?: HostName;
  /** The container on the same host whose network namespace it has. It then has no networks. */
  readonly joins?: string | undefined;
  /** Further facts of its node. */
  readonly facts?: Readonly<Record<string, string>>;
  /**
   * False if the order of `networks` does not give the names of its interfaces.
   * @default true
   */
  readonly hasKnownInterfaces?: boolean;
}

export function containerPart({
  name,
  image,
  networks,
  address,
  by = "veth",
  listens,
  on,
  joins,
  facts: furtherFacts,
  hasKnownInterfaces = true,
}: ContainerPart): TopologyPart {
  const facts = {
    image,
    ...(listens !== undefined && { listens: `${listens}/tcp` }),
    ...furtherFacts,
  };
  const own = networks.filter((network): network is EngineNetwork => network in ENGINE_NETWORKS);
  const from = nodeId("container", name, on);
  const links = networks.flatMap((network, index): PartLink[] => {
    const attached: PartLink = {
      kind: "attached",
      from,
      to: nodeId("network", network, on),
      facts: {},
    };
    if (network === "none") return [attached];
    if (network === "host") return [{ ...attached, kind: "shares", to: hostId(on) }];
    const end = {
      ...(hasKnownInterfaces && { fromInterface: `eth${index}` }),
      ...(index === 0 && address !== undefined && { fromAddress: address }),
    };
    return [{ ...attached, kind: by, facts: end }];
  });
  if (joins !== undefined)
    links.push({ kind: "shares", from, to: nodeId("container", joins, on), facts: {} });
  return {
    nodes: [node("container", name, on, facts)],
    shared: own.map((network) => node("network", network, on, ENGINE_NETWORKS[network])),
    links,
  };
}

/** A published port, on this host by default. */
export function publishPart(
  address: string,
  port: number,
  container: string,
  containerPort: number,
  on?: HostName,
  protocol = "tcp",
): TopologyPart {
  const outside = node("port", `${address}:${port}`, on, { address, port: String(port) });
  const facts = { port: `${containerPort}/${protocol}` };
  return {
    nodes: [outside],
    links: [{ kind: "publish", from: outside.id, to: nodeId("container", container, on), facts }],
  };
}

/** One end of a veth pair: the interface and its address, with prefix length. */
export interface CableEnd {
  readonly interface: string;
  readonly address: string;
}

export const cable = (from: string, a: CableEnd, to: string, b: CableEnd): PartLink => ({
  kind: "veth",
  from,
  to,
  facts: {
    fromInterface: a.interface,
    fromAddress: a.address,
    toInterface: b.interface,
    toAddress: b.address,
  },
});

/** A full mesh: links the `end` nodes of every pair of hosts. */
export const meshPart = <T extends { readonly name: string }>(
  kind: "vxlan" | "peer",
  hosts: readonly T[],
  end: (host: T) => string,
  facts: (from: T, to: T) => Record<string, string>,
): TopologyPart => {
  const between = kind === "vxlan" ? "network" : "member";
  const pairs = hosts.flatMap((from, index) =>
    hosts.slice(index + 1).map((to) => [from, to] as const),
  );
  const links = pairs.map(([from, to]) => ({
    kind,
    from: nodeId(between, end(from), from.name),
    to: nodeId(between, end(to), to.name),
    facts: facts(from, to),
  }));
  return { links };
};

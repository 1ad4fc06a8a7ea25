import { GWBRIDGE, hostId, nodeId, PARENT_DRIVERS } from "../../components/internal/index.ts";

/**
 * The kinds of topology nodes. `TopologyNode` in stacks/topology/topology.ts explains each kind.
 */
export const NODE_KINDS = ["host", "container", "namespace", "network", "port", "member"] as const;
/** The kinds of topology links that represent a network interface of the link's `from` node. */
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
 * A fragment of an environment's topology. A fragment contains only plain values and no Pulumi
 * outputs, so the topology is known before any resource is created. `shared` lists the nodes that
 * other labs may declare too, such as hosts.
 */
export interface TopologyPart {
  readonly nodes?: readonly PartNode[];
  readonly shared?: readonly PartNode[];
  readonly links?: readonly PartLink[];
}

/** The name of a host. Undefined stands for the workstation. */
export type HostName = string | undefined;

/** The driver and bridge interface that the topology shows for each built-in Docker network. */
const ENGINE_NETWORKS = {
  bridge: { driver: "bridge", interface: "docker0" },
  none: { driver: "null" },
  host: { driver: "host" },
  /**
   * docker_gwbridge carries the outbound traffic of overlay containers. Docker creates this network
   * when the first overlay container starts on a host.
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

export const WORKSTATION_NODE: PartNode = {
  id: hostId(undefined),
  kind: "host",
  name: "this host",
  facts: {},
};

/** The container or VM on the workstation that runs a practice node. */
type PracticeNodeRuntime = { readonly container: string } | { readonly machine: string };

/**
 * Returns the topology part for one of the environment's hosts. If the host is a practice node,
 * `runsIn` names the container or VM that runs the node.
 */
export const hostPart = (
  name: string,
  address: string,
  runsIn?: PracticeNodeRuntime,
): TopologyPart => ({
  shared: [
    {
      id: hostId(name),
      kind: "host",
      name,
      ...(runsIn &&
        "container" in runsIn && { in: nodeId("container", runsIn.container, undefined) }),
      facts: { address, ...(runsIn && "machine" in runsIn && { machine: runsIn.machine }) },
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

/**
 * Returns the topology part for a network with a parent interface, such as a macvlan network. The
 * parent is the host-side end of a veth pair. The argument `lan` names the network namespace at the
 * other end, which simulates the LAN.
 */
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
  /** The name of the container's image among dockernet's images, such as `box` for images/box. */
  readonly image: string;
  /**
   * The names of the container's networks, built-in or user-defined. The first network is on eth0.
   */
  readonly networks: readonly string[];
  /** The container's static address on the first network. */
  readonly address?: string;
  /**
   * The kind of interface that connects the container to a user-defined network: a veth pair to the
   * bridge, or a subinterface (such as macvlan) of the network's parent interface.
   * @default "veth"
   */
  readonly by?: (typeof INTERFACE_LINKS)[number];
  readonly listens?: number;
  readonly on?: HostName;
  /**
   * The name of another container on the same host whose network namespace this container shares.
   * If set, `networks` is empty.
   */
  readonly joins?: string | undefined;
  /** Additional key-value properties to record for the container in the topology. */
  readonly facts?: Readonly<Record<string, string>>;
  /**
   * True if the container's interfaces are numbered in the order of `networks` (eth0, eth1, and so
   * on).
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
  const builtIn = networks.filter(
    (network): network is EngineNetwork => network in ENGINE_NETWORKS,
  );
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
    shared: builtIn.map((network) => node("network", network, on, ENGINE_NETWORKS[network])),
    links,
  };
}

/**
 * Returns the topology part for a published port. `on` names the host that publishes the port, and
 * defaults to the workstation.
 */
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

/** One end of a veth pair: the interface's name, and the interface's address with prefix length. */
export interface VethEndpoint {
  readonly interface: string;
  readonly address: string;
}

export const vethPairLink = (
  from: string,
  a: VethEndpoint,
  to: string,
  b: VethEndpoint,
): PartLink => ({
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

/**
 * Returns a full mesh with one topology link (a VXLAN tunnel or an etcd peer connection) for every
 * pair of hosts. The callback `end` returns the name of the network or etcd member at a host's end
 * of the link.
 */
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

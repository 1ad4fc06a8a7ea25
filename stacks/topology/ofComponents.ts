import { clientUrl, type MemberIdentity, peerUrl } from "../../components/etcd-cluster/settings.ts";
import { hostAddress, parseCidr } from "../../components/lib/cidr.ts";
import { hostId, nodeId } from "../../components/lib/util/nodeId.ts";
import { PORTS } from "../../components/lib/util/ports.ts";
import {
  type CableEnd,
  cable,
  containerPart,
  type HostName,
  hostPart,
  meshPart,
  networkPart,
  node,
  type TopologyPart,
} from "./parts.ts";

/** One end of a veth pair in a topology. */
export interface NamespaceEnd extends CableEnd {
  readonly namespace: string;
}

/** The topology of a veth pair and its two namespaces on a host. */
export function vethPairPart(
  [from, to]: readonly [NamespaceEnd, NamespaceEnd],
  on: HostName,
): TopologyPart {
  const [a, b] = [
    node("namespace", from.namespace, on, {}),
    node("namespace", to.namespace, on, {}),
  ];
  return { nodes: [a, b], links: [cable(a.id, from, b.id, to)] };
}

/**
 * The outside host in a topology: its keeper container, its namespace, and the veth pair from its
 * host.
 */
export function outsideHostParts(
  keeper: string,
  image: string,
  { subnet, ...end }: { readonly interface: string; readonly subnet: string },
  port: number,
  on?: HostName,
): TopologyPart[] {
  const { subnetMask: prefix } = parseCidr(subnet);
  const { in: _, ...outside } = node("namespace", keeper, on, { listens: `${port}/tcp`, keeper });
  const here = { ...end, address: `${hostAddress(subnet, 1)}/${prefix}` };
  const there = { interface: "eth0", address: `${hostAddress(subnet, 2)}/${prefix}` };
  return [
    containerPart({ name: keeper, image, networks: ["host"], on }),
    { nodes: [outside], links: [cable(hostId(on), here, outside.id, there)] },
  ];
}

/**
 * A linked container in a topology, on its host's default bridge; `target` is the name of the
 * linked container.
 */
export const linkedContainerParts = (
  name: string,
  image: string,
  target: string,
  alias: string,
  on?: HostName,
): TopologyPart[] => [
  containerPart({ name, image, networks: ["bridge"], on }),
  {
    links: [
      {
        kind: "link",
        from: nodeId("container", name, on),
        to: nodeId("container", target, on),
        facts: { alias },
      },
    ],
  },
];

/** A practice node in a topology: a container on this host, and the host in it. */
export const practiceNodeParts = (
  name: string,
  container: string,
  network: string,
  address: string,
): TopologyPart[] => [
  containerPart({ name: container, image: "node", networks: [network], address }),
  hostPart(name, address, { container }),
];

/** An etcd cluster in a topology. Each member is on the host of its name. */
export const etcdClusterParts = (members: readonly MemberIdentity[]): TopologyPart[] => [
  ...members.map(memberPart),
  meshPart(
    "peer",
    members.map((member) => ({ ...member, name: member.memberName })),
    ({ name }) => name,
    (_, to) => ({ url: peerUrl(to) }),
  ),
];

function memberPart(member: MemberIdentity): TopologyPart {
  const { memberName: name } = member;
  return {
    nodes: [node("member", name, name, { client: clientUrl(member), peer: peerUrl(member) })],
  };
}

/**
 * The cluster stores in a topology: the engine of each host keeps its networks in the member on
 * that host.
 */
export const clusterStorePart = (members: readonly MemberIdentity[]): TopologyPart => ({
  links: members.map((member) => ({
    kind: "store",
    from: hostId(member.memberName),
    to: nodeId("member", member.memberName, member.memberName),
    facts: { url: clientUrl(member) },
  })),
});

/** An overlay network in a topology: a bridge on each host, and the tunnels between them. */
export const overlayNetworkParts = (
  name: string,
  subnet: string | undefined,
  hosts: readonly { readonly name: string; readonly address: string }[],
  furtherFacts: Readonly<Record<string, string>> = {},
): TopologyPart[] => [
  ...hosts.map((host) =>
    networkPart(
      name,
      { driver: "overlay", ...(subnet !== undefined && { subnet }), ...furtherFacts },
      host.name,
    ),
  ),
  meshPart(
    "vxlan",
    hosts,
    () => name,
    (from, to) => ({
      fromAddress: from.address,
      toAddress: to.address,
      port: `${PORTS.vxlan}/udp`,
    }),
  ),
];

import { clientUrl, type MemberIdentity, peerUrl } from "../../components/etcd/index.ts";
import { hostAddress, hostId, nodeId, PORTS, parseCidr } from "../../components/internal/index.ts";
import {
  containerPart,
  type HostName,
  hostPart,
  meshPart,
  networkPart,
  node,
  type TopologyPart,
  type VethEndpoint,
  vethPairLink,
} from "./parts.ts";

/** One end of a veth pair, with the name of the network namespace that contains that end. */
export interface NamespaceEnd extends VethEndpoint {
  readonly namespace: string;
}

/**
 * Returns the topology part for two network namespaces on a host and the veth pair between them.
 */
export function vethPairPart(
  [from, to]: readonly [NamespaceEnd, NamespaceEnd],
  on: HostName,
): TopologyPart {
  const fromNode = node("namespace", from.namespace, on, {});
  const toNode = node("namespace", to.namespace, on, {});
  return { nodes: [fromNode, toNode], links: [vethPairLink(fromNode.id, from, toNode.id, to)] };
}

/**
 * Returns the topology parts for a simulated outside host: its network namespace, the `keeper`
 * container that keeps the namespace alive, and the veth pair between the namespace and the real
 * host.
 */
export function outsideHostParts(
  keeper: string,
  { subnet, ...end }: { readonly interface: string; readonly subnet: string },
  port: number,
  on?: HostName,
): TopologyPart[] {
  const { subnetMask: prefix } = parseCidr(subnet);
  const { in: _, ...outside } = node("namespace", keeper, on, { listens: `${port}/tcp`, keeper });
  const hostEnd = { ...end, address: `${hostAddress(subnet, 1)}/${prefix}` };
  const outsideEnd = { interface: "eth0", address: `${hostAddress(subnet, 2)}/${prefix}` };
  return [
    containerPart({ name: keeper, image: "box", networks: ["host"], on }),
    { nodes: [outside], links: [vethPairLink(hostId(on), hostEnd, outside.id, outsideEnd)] },
  ];
}

/**
 * Returns the topology parts for a container on the default bridge that has a legacy link. `target`
 * is the name of the container that the link points to.
 */
export const linkedContainerParts = (
  name: string,
  target: string,
  alias: string,
  on?: HostName,
): TopologyPart[] => [
  containerPart({ name, image: "box", networks: ["bridge"], on }),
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

/**
 * Returns the topology parts for a practice node, which appears twice: as a container on the
 * workstation, and as a host inside that container.
 */
export const practiceNodeParts = (
  name: string,
  container: string,
  network: string,
  address: string,
): TopologyPart[] => [
  containerPart({ name: container, image: "node", networks: [network], address }),
  hostPart(name, address, { container }),
];

/** A member of a lab's etcd cluster. `on` names the member's host. */
export interface LabMember extends Required<MemberIdentity> {
  readonly on: string;
}

export const etcdClusterParts = (members: readonly LabMember[]): TopologyPart[] => [
  ...members.map(memberPart),
  meshPart(
    "peer",
    members.map((member) => ({ ...member, name: member.on })),
    ({ memberName }) => memberName,
    (_, to) => ({ url: peerUrl(to) }),
  ),
];

function memberPart(member: LabMember): TopologyPart {
  const { memberName, on } = member;
  return {
    nodes: [node("member", memberName, on, { client: clientUrl(member), peer: peerUrl(member) })],
  };
}

/**
 * Returns the topology links from each host to the etcd member on that host, which the host's
 * Docker engine uses as its cluster store.
 */
export const clusterStorePart = (members: readonly LabMember[]): TopologyPart => ({
  links: members.map((member) => ({
    kind: "store",
    from: hostId(member.on),
    to: nodeId("member", member.memberName, member.on),
    facts: { url: clientUrl(member) },
  })),
});

/**
 * Returns the topology parts for an overlay network: a bridge on each host, and a VXLAN tunnel
 * between each pair of hosts.
 */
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

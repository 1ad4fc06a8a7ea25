import { PORTS } from "../../internal/util/ports.ts";

export const USES = {
  managers: "the swarm's managers",
  gossip: "the engines' gossip",
  vxlan: "VXLAN",
} as const;

const SHARED = {
  [`tcp/${PORTS.gossip}`]: USES.gossip,
  [`udp/${PORTS.gossip}`]: USES.gossip,
  [`udp/${PORTS.vxlan}`]: USES.vxlan,
};

const CLUSTER_LABS = ["etcd", "overlay", "swarm"] as const;

/** The name of a lab that spans several hosts, which need open ports to communicate. */
export type ClusterLab = (typeof CLUSTER_LABS)[number];
export const isClusterLab = (lab: string): lab is ClusterLab =>
  CLUSTER_LABS.some((each) => each === lab);

/** The ports of an etcd cluster. A port that is not known is left out. */
export interface EtcdPorts {
  readonly clientPort?: number | undefined;
  readonly peerPort?: number | undefined;
}

/** Returns the ports that a lab needs open between its hosts, and what each port is used for. */
export function hostPortsOf(
  lab: ClusterLab,
  { clientPort, peerPort }: EtcdPorts = {},
): Record<string, string> {
  if (lab === "swarm") return { [`tcp/${PORTS.managers}`]: USES.managers, ...SHARED };
  const ports: Record<string, string> = {};
  if (clientPort !== undefined) ports[`tcp/${clientPort}`] = "etcd's clients";
  if (peerPort !== undefined) ports[`tcp/${peerPort}`] = "etcd's members";
  return lab === "overlay" ? { ...ports, ...SHARED } : ports;
}

export const portsInWords = (lab: ClusterLab, etcd?: EtcdPorts): string =>
  Object.entries(hostPortsOf(lab, etcd))
    .map(([port, use]) => `${port} (${use})`)
    .join(", ");

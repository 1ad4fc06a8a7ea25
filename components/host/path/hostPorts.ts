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

const ETCD = {
  [`tcp/${PORTS.etcdClient}`]: "etcd's clients",
  [`tcp/${PORTS.etcdPeer}`]: "etcd's members",
};

/**
 * For each multi-host lab, the ports that must be open between the hosts, and what each port is
 * used for.
 */
export const HOST_PORTS = {
  etcd: ETCD,
  overlay: { ...ETCD, ...SHARED },
  swarm: { [`tcp/${PORTS.managers}`]: USES.managers, ...SHARED },
} as const;

/** The name of a lab that spans several hosts, which need open ports to communicate. */
export type ClusterLab = keyof typeof HOST_PORTS;
export const isClusterLab = (lab: string): lab is ClusterLab => Object.hasOwn(HOST_PORTS, lab);

export const portsInWords = (lab: ClusterLab): string =>
  Object.entries(HOST_PORTS[lab])
    .map(([port, use]) => `${port} (${use})`)
    .join(", ");

/** TCP and UDP ports between hosts that share a network (IANA). */
export const PORTS = {
  etcdClient: 2379,
  etcdPeer: 2380,
  /** Swarm management traffic. */
  managers: 2377,
  /** Gossip between engines about their containers. */
  gossip: 7946,
  vxlan: 4789,
} as const;

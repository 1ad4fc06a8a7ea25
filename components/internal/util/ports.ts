/**
 * The IANA-registered TCP and UDP ports that the hosts of a multi-host network use between them.
 */
export const PORTS = {
  etcdClient: 2379,
  etcdPeer: 2380,
  /** The port on which swarm managers accept cluster management traffic. */
  managers: 2377,
  /** The gossip protocol, with which Docker engines tell each other about their containers. */
  gossip: 7946,
  vxlan: 4789,
} as const;

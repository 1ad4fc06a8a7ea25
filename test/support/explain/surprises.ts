/**
 * A fault in the network of fixture.sh for which `lab explain` has no diagnosis. The command must
 * still report where the packet was last seen.
 */
export interface UndiagnosedFault {
  readonly what: string;
  readonly breaks: string;
  readonly undo: string;
  readonly ask: string;
  /**
   * The last interface that sees the probe packet. The shell expands this text, so `$(...)` works.
   */
  readonly last: string;
}

const FORGET = "inside app ip neigh flush all; inside db ip neigh flush all";

export const SURPRISES: readonly UndiagnosedFault[] = [
  {
    what: "ARP is off on the target's interface",
    breaks: `inside db ip link set eth0 arp off; ${FORGET}`,
    undo: "inside db ip link set eth0 arp on",
    ask: "app db",
    last: "db eth0",
  },
  {
    what: "a router ignores ARP",
    breaks:
      "ip netns exec router sysctl -w net.ipv4.conf.to-left.arp_ignore=8; ip -n left neigh flush all",
    undo: "ip netns exec router sysctl -w net.ipv4.conf.to-left.arp_ignore=0",
    ask: "left right",
    last: "router to-left",
  },
  {
    what: "a routing rule prohibits replies",
    breaks: "inside db ip rule add to 172.30.1.10 prohibit",
    undo: "inside db ip rule del to 172.30.1.10 prohibit",
    ask: "app db:5432",
    last: "db eth0",
  },
  {
    what: "the target's bridge port has MAC learning and flooding turned off",
    breaks: 'ip link set "$(veth_of db)" type bridge_slave learning off flood off fdb_flush',
    undo: 'ip link set "$(veth_of db)" type bridge_slave learning on flood on',
    ask: "app db",
    last: "this host $(veth_of app)",
  },
  {
    what: "the sender's default TTL is 1",
    breaks: "inside app sysctl -w net.ipv4.ip_default_ttl=1",
    undo: "inside app sysctl -w net.ipv4.ip_default_ttl=64",
    ask: "app 203.0.113.9:80",
    last: "this host front0",
  },
  {
    what: "an IPsec policy blocks replies",
    breaks: "ip -n router xfrm policy add src 198.51.100.18 dir fwd action block",
    undo: "ip -n router xfrm policy flush",
    ask: "left right",
    last: "router to-right",
  },
  {
    what: "a routing rule discards packets that have a firewall mark",
    breaks:
      "nft 'table ip mine { chain c { type filter hook prerouting priority -150; iifname uplink meta mark set 9; }; }'; ip rule add fwmark 9 blackhole",
    undo: "nft delete table ip mine; ip rule del fwmark 9 blackhole",
    ask: "wan 192.0.2.1:15432",
    last: "this host uplink",
  },
  {
    what: "connection tracking is off for replies",
    breaks:
      "nft 'table ip mine { chain c { type filter hook prerouting priority -300; iifname uplink notrack; }; }'",
    undo: "nft delete table ip mine",
    ask: "app 203.0.113.9",
    last: "this host uplink",
  },
  {
    what: "the target also has the sender's address",
    breaks: "ip -n right address add 198.51.100.2/32 dev lo",
    undo: "ip -n right address del 198.51.100.2/32 dev lo",
    ask: "left 198.51.100.18",
    last: "right eth0",
  },
  {
    what: "a router changes the ICMP id of ping replies",
    breaks:
      "ip netns exec router nft 'table ip mine { chain c { type filter hook forward priority 0; icmp type echo-reply icmp id set 1; }; }'",
    undo: "ip netns exec router nft delete table ip mine",
    ask: "left right",
    last: "left eth0",
  },
];

import assert from "node:assert/strict";
import { type Cause, NO_TABLE, NO_USER_RULES } from "./causes.ts";
import type { Fault, Fixture } from "./fixture.ts";
import { applyFix, assertTold } from "./mending.ts";

const VISITOR = "203.0.113.9";
const SENDERS = [VISITOR, "host", "app"] as const;
type Sender = (typeof SENDERS)[number];

const TARGET = "192.0.2.1:8090";
const ADDRESS = "172.30.6.20";
const MAC = "02:00:5e:00:53:02";
const OTHER_MAC = "02:00:5e:00:53:03";
const FORGOTTEN = "br-0123456789ab";

/** A fault of the container `site`, which `start_site` of fixture.sh publishes at TARGET. */
interface PortFault
  extends Pick<
    Cause,
    "what" | "finds" | "follows" | "tidies" | "names" | "isDeliberate" | "isRestoring"
  > {
  readonly breaks: string;
  /** The senders that still get the page, and to which `lab explain` must report no fault. */
  readonly spares?: readonly Sender[];
  /** True if a client may get the page despite the fault. */
  readonly isErratic?: true;
}

/** Shell code that puts the route of another bridge before the route of the site's bridge. */
const rivalBridge = (name: string): string =>
  `ip link add ${name} up type bridge; ip address add 172.30.6.1/24 dev ${name}
  ip link set site0 down; ip link set site0 up`;

/** The fixture has no systemd, and its other containers must run again too. */
const BY_A_RESTART = {
  follows: [/^restart (dockerd)/, "restart_engine; docker start site app db on-host"],
} as const;

const KUBE_CHAINS = ["KUBE-SERVICES", "KUBE-SEP"];

export const AT_A_PUBLISHED_PORT: readonly PortFault[] = [
  {
    what: "a NAT chain before Docker's sends the port to another server",
    breaks: `for chain in ${KUBE_CHAINS.join(" ")}; do iptables -t nat -N $chain; done
      iptables -t nat -A KUBE-SEP -p tcp -j DNAT --to-destination 192.0.2.1:7000
      iptables -t nat -A KUBE-SERVICES -d 10.43.0.9 -p tcp --dport 80 -j KUBE-SEP
      iptables -t nat -A KUBE-SERVICES -d 192.0.2.1 -p tcp --dport 8090 -j KUBE-SEP
      for hook in PREROUTING OUTPUT; do iptables -t nat -I $hook -j KUBE-SERVICES; done`,
    finds: "port-diverted",
    names: ["site", "KUBE-SERVICES", "192.0.2.1:7000"],
    isDeliberate: true,
    tidies: `for hook in PREROUTING OUTPUT; do iptables -t nat -D $hook -j KUBE-SERVICES; done
      for chain in ${KUBE_CHAINS.join(" ")}; do iptables -t nat -F $chain; iptables -t nat -X $chain; done`,
  },
  {
    what: "a newer nftables chain with Docker's priority sends the uplink's packets to another container",
    breaks:
      "nft 'table inet mine { chain c { type nat hook prerouting priority dstnat; iifname uplink tcp dport 8090 dnat ip to 172.30.1.11:5432; }; }'",
    finds: "port-diverted",
    names: ["site", "172.30.1.11:5432"],
    spares: ["host", "app"],
    tidies: NO_TABLE,
  },
  {
    what: "two bridges that Docker has forgotten have the network's subnet",
    breaks: `${rivalBridge(FORGOTTEN)}; ${rivalBridge("br-ba9876543210")}`,
    finds: "bridge-forgotten",
    names: [FORGOTTEN, "site0"],
    tidies: `for each in ${FORGOTTEN} br-ba9876543210; do ip link del $each || :; done`,
  },
  {
    what: "another program's bridge has the network's subnet",
    breaks: rivalBridge("virbr7"),
    finds: "route-wrong",
    names: ["virbr7", "site0"],
    tidies: `ip link del virbr7; ip route flush ${ADDRESS}`,
  },
  { what: "the container is stopped", breaks: "docker kill site", finds: "container-stopped" },
  { what: "the container is paused", breaks: "docker pause site", finds: "container-paused" },
  {
    what: "the server listens only on 127.0.0.1",
    breaks: "start_site 127.0.0.1:80",
    finds: "listener-address",
    follows: [/listen on (\S+)/, "start_site $1:80"],
  },
  {
    what: "nothing listens in the container",
    breaks: "start_site -",
    finds: "listener-missing",
    follows: [/port (\d+)/, "start_site $1"],
  },
  {
    what: "the server listens only for UDP",
    breaks: "start_site -; serve site udp 80",
    finds: "port-protocol",
    follows: [/:(80)\/udp/, "start_site $1"],
  },
  {
    what: "the server shares the network namespace of the container, which has restarted",
    breaks: "start_site -; beside two site 80; docker restart -t 0 site",
    finds: "network-stale",
    follows: [/(docker restart two)/, "$1; docker exec two sh -c 'echo site >/index.html'"],
    tidies: "docker rm -f two",
  },
  {
    what: "the port is published on 127.0.0.1 only",
    breaks: "PUBLISH=127.0.0.1:8090:80 start_site 80",
    finds: "port-address",
    follows: [/--publish (\S+)/, "PUBLISH=$1 start_site 80"],
  },
  {
    what: "the container's port is published as another port",
    breaks: "PUBLISH=8091:80 start_site 8090",
    finds: "port-unpublished",
    follows: [/--publish (\S+)/, "PUBLISH=$1 start_site 8090"],
  },
  {
    what: "the host end of the veth pair is down",
    breaks: 'ip link set "$(veth_of site)" down',
    finds: "interface-down",
  },
  {
    what: "the bridge is down",
    breaks: "ip link set site0 down",
    finds: "interface-down",
    tidies: "ip link set site0 up",
  },
  {
    what: "the veth pair is on no bridge",
    breaks: 'ip link set "$(veth_of site)" nomaster',
    finds: "cable-unplugged",
  },
  {
    what: "the veth pair is on another network's bridge",
    breaks: 'ip link set "$(veth_of site)" master front0',
    finds: "cable-elsewhere",
  },
  {
    what: "the veth pair was deleted",
    breaks: 'ip link del "$(veth_of site)"',
    finds: "cable-missing",
  },
  {
    what: "the bridge was deleted",
    breaks: "ip link del site0",
    finds: "bridge-missing",
    ...BY_A_RESTART,
  },
  {
    what: "the container has lost its address",
    breaks: "inside site ip address flush dev eth0",
    finds: "address-missing",
    isRestoring: true,
  },
  {
    what: "the container's address has the wrong prefix",
    breaks: `inside site ip address flush dev eth0; inside site ip address add ${ADDRESS}/32 dev eth0`,
    finds: "address-prefix",
    isRestoring: true,
  },
  {
    what: "the bridge has lost its address",
    breaks: "ip -4 address flush dev site0",
    finds: "address-missing",
    tidies: "ip address replace 172.30.6.1/24 dev site0",
  },
  {
    what: "the container has no default route",
    breaks: "inside site ip route del default",
    finds: "route-missing",
    isRestoring: true,
    // docker-proxy connects from the bridge's address, which is in the container's subnet.
    spares: ["app"],
  },
  {
    what: "a more specific route of the host leads away from the network",
    breaks: "ip route add 172.30.6.0/25 via 192.0.2.2",
    finds: "route-wrong",
    tidies: `ip route del 172.30.6.0/25; ip route flush ${ADDRESS}`,
  },
  {
    what: "a route of the host discards the packets for the container",
    breaks: `ip route add blackhole ${ADDRESS}`,
    finds: "route-wrong",
    tidies: `ip route flush ${ADDRESS}`,
  },
  {
    what: "the container has a wrong permanent ARP entry for its gateway",
    breaks: `inside site ip neigh replace 172.30.6.1 lladdr ${OTHER_MAC} dev eth0`,
    finds: "neighbour-fixed",
  },
  {
    what: "the host has a wrong permanent ARP entry for the container",
    breaks: `ip neigh replace ${ADDRESS} lladdr ${OTHER_MAC} dev site0`,
    finds: "neighbour-fixed",
    tidies: "ip neigh flush dev site0 nud all",
  },
  {
    what: "the host has learned a wrong ARP entry for the container",
    // Unlike a reachable entry, an entry in the state noarp outlasts the test.
    breaks: `ip neigh replace ${ADDRESS} lladdr ${OTHER_MAC} dev site0 nud noarp`,
    finds: "neighbour-wrong",
    tidies: "ip neigh flush dev site0 nud all",
  },
  {
    what: "a Docker subnet contains the visitor's address",
    breaks: "docker network create --subnet 203.0.113.0/25 clash",
    finds: "subnet-overlap",
    follows: [/create (\S+) again/, "docker network rm $1"],
    spares: ["host", "app"],
  },
  {
    what: "the container routes its replies to the visitor into a tunnel",
    breaks: `inside site sh -ec 'ip tuntap add tun0 mode tun; ip link set tun0 up
      ip route add 203.0.113.0/24 dev tun0 table 9; ip rule add table 9'`,
    finds: "route-asymmetric",
    isDeliberate: true,
    spares: ["host", "app"],
  },
  {
    what: "the FORWARD chain was flushed",
    breaks: "iptables -P FORWARD DROP; iptables -F FORWARD",
    finds: "engine-rules",
    spares: ["host", "app"],
    ...BY_A_RESTART,
  },
  {
    what: "the bridge sends the container's frames to another port",
    breaks: `start two site -
      bridge fdb replace "$(docker exec site cat /sys/class/net/eth0/address)" dev "$(veth_of two)" master static sticky`,
    finds: "bridge-entry",
    tidies: "docker rm -f two",
  },
  {
    what: "the container's bridge port does not forward",
    breaks: 'start two site -; bridge link set dev "$(veth_of site)" state 1',
    finds: "bridge-port",
    tidies: "docker rm -f two",
  },
  {
    what: "a queue drops the packets for the container",
    breaks: 'tc qdisc add dev "$(veth_of site)" root pfifo limit 0',
    finds: "queue-drops",
  },
  {
    what: "the container's interface has MTU 1000",
    breaks: "inside site ip link set eth0 mtu 1000",
    finds: "mtu",
    isErratic: true,
  },
  {
    what: "another container has the container's MAC address",
    breaks: `PATH=/usr/bin:$PATH start_site 80 --mac-address ${MAC}; with_mac two site - --mac-address ${MAC}`,
    finds: "mac-twice",
    follows: [/create two again with (--mac-address \S+)/, "with_mac two site - $1"],
    isErratic: true,
    tidies: "docker rm -f two",
  },
  {
    what: "a rule in the container rejects the port",
    breaks: "inside site iptables -A INPUT -p tcp --dport 80 -j REJECT",
    finds: "firewall-rule",
  },
  {
    what: "the container's INPUT policy drops the packets",
    breaks: "inside site iptables -P INPUT DROP",
    finds: "firewall-port",
  },
  {
    what: "a rule in DOCKER-USER drops the packets for the container",
    breaks: `iptables -I DOCKER-USER -d ${ADDRESS} -j DROP`,
    finds: "firewall-rule",
    spares: ["host", "app"],
    tidies: NO_USER_RULES,
  },
  {
    what: "a rule drops only the host's own packets for the container",
    breaks: `nft 'table inet mine { chain c { type filter hook output priority 0; ip daddr ${ADDRESS} counter drop; }; }'`,
    finds: "firewall-rule",
    spares: [VISITOR],
    tidies: NO_TABLE,
  },
  {
    what: "IP forwarding is off on the host",
    breaks: "sysctl -w net.ipv4.ip_forward=0",
    finds: "ip-forward",
    spares: ["host", "app"],
    tidies: "sysctl -w net.ipv4.ip_forward=1",
  },
];

/**
 * Defines a test that asks about the published port as a visitor, as the host and as a container.
 * A real client of each sender confirms the fault, and that the printed fixes end the fault.
 */
export function itExplainsToEverySender(fixtureOf: () => Fixture, fault: PortFault): void {
  const { what, breaks, finds, spares = [], tidies = ":" } = fault;
  const spared = spares.length > 0 ? `, except to ${spares.join(" and ")},` : "";
  it(`reports ${finds} to every sender${spared} when ${what}`, async () => {
    const fixture = fixtureOf();
    const getsPage = (sender: Sender): Promise<boolean> =>
      fixture.sh(`page_of ${sender} ${TARGET}`).then((page) => page === "site");
    try {
      await fixture.sh(`start_site 80; ${breaks}`);
      for (const sender of spares) await fixture.isHealthy(`${sender} ${TARGET}`);
      const found: Fault[] = [];
      for (const sender of SENDERS.filter((each) => !spares.includes(each)))
        found.push(await fixture.finds(`${sender} ${TARGET}`, finds));
      for (const each of found) assertTold(each, fault);
      if (!fault.isErratic) {
        const unharmed = SENDERS.map((sender) => spares.includes(sender));
        assert.deepEqual(await Promise.all(SENDERS.map(getsPage)), unharmed);
      }

      // An exception in a firewall admits one sender, so each sender may have a different fix.
      const byFix = new Map(found.map((each) => [each.fix, each]));
      for (const each of byFix.values()) await applyFix(fixture, each, fault);
      assert.deepEqual(await Promise.all(SENDERS.map(getsPage)), [true, true, true]);
      await fixture.isHealthy(`${VISITOR} ${TARGET}`);
    } finally {
      await fixture.sh(tidies);
    }
  });
}

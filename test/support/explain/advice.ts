import type { Cause } from "./causes.ts";

const MAC = "02:00:5e:00:53:01";
const NO_NETWORK_OF_THEIR_OWN = "docker rm -f one two; docker network rm one-two";

/**
 * Shell code that gives container `one` the routes of a VPN client. The two /1 routes capture all
 * traffic without replacing the default route.
 */
export const VPN = `inside one sh -ec 'ip tuntap add tun0 mode tun; ip address add 10.8.0.2/24 dev tun0; ip link set tun0 up
  ip route add 0.0.0.0/1 dev tun0; ip route add 128.0.0.0/1 dev tun0'`;

/**
 * Faults whose obvious fix would not make the connection that the user asked about work. Each test
 * verifies the advice of `lab explain` with a real client.
 */
export const WITH_CHECKED_ADVICE: readonly Cause[] = [
  {
    what: "the network has enable_icc=false, and the target is given by its address",
    breaks: "start one apart -; start two apart 80 --ip 172.30.5.20",
    ask: "one 172.30.5.20:80",
    finds: "network-icc",
    isDeliberate: true,
    tidies: NO_NETWORK_OF_THEIR_OWN,
  },
  {
    what: "the network has enable_icc=false, and Docker still resolves the target's name on that network",
    breaks: "start one apart -; start two apart 80",
    ask: "one two:80",
    finds: "network-icc",
    tidies: NO_NETWORK_OF_THEIR_OWN,
  },
  {
    what: "the target is on another network, and would get a different address on the sender's network",
    breaks: "start one front -; start two apart 80 --ip 172.30.5.20",
    ask: "one 172.30.5.20:80",
    finds: "network-unshared",
  },
  {
    what: "the target is on another network, and would lack its alias on the sender's network",
    breaks: "start one front -; start two apart 80 --network-alias store",
    ask: "one store:80",
    finds: "network-unshared",
  },
  {
    what: "the sender uses the target's address on a network that the two do not share",
    breaks:
      "start one front -; start two back 80 --ip 172.30.2.20; docker network connect front two",
    ask: "one 172.30.2.20:80",
    finds: "address-unshared",
    names: ["back", "front"],
  },
  {
    what: "the sender uses the target's address on an unshared network, and they share only the default bridge",
    breaks:
      "start one bridge -; start two back 80 --ip 172.30.2.20; docker network connect bridge two",
    ask: "one 172.30.2.20:80",
    finds: "address-unshared",
  },
  {
    what: "an --add-host entry points to the target's address on an unshared network",
    breaks: `start two back 80 --ip 172.30.2.20; docker network connect front two
      start one front - --add-host two:172.30.2.20`,
    ask: "one two:80",
    finds: "address-unshared",
  },
  {
    what: "the sender uses the wrong port on the default bridge, where container names do not resolve",
    breaks: "start one bridge -; start two bridge 8443",
    ask: "one $(address_of two):443",
    finds: "listener-missing",
  },
  {
    what: "the host, which cannot resolve container names, uses the wrong port of a container",
    breaks: "start two front 8443 --ip 172.30.1.20 --publish 127.0.0.1:8084:443",
    ask: "host 172.30.1.20:443",
    finds: "listener-missing",
  },
  {
    what: "a published port forwards to a container port on which nothing listens",
    breaks: "start two front 8443 --publish 127.0.0.1:8084:443",
    ask: "host 127.0.0.1:8084",
    finds: "listener-missing",
    follows: [/(--publish \S+)/, "start two front 8443 $1"],
    client:
      'docker run --rm --network host "$IMAGE" wget -SO /dev/null http://127.0.0.1:8084/ 2>&1 | grep -q HTTP/',
  },
  {
    what: "nothing serves a port of the host, but a container listens on that port without publishing it",
    breaks: "start two back 8085",
    ask: "192.0.2.2 192.0.2.1:8085",
    finds: "port-unpublished",
    isGuess: true,
    follows: [/(--publish \S+)/, "start two back 8085 $1"],
    tidies: "docker rm -f two",
  },
  {
    what: "nothing serves a port of the host, and the container that listens on that port is on an internal network",
    breaks: "start two sealed 8085",
    ask: "192.0.2.2 192.0.2.1:8085",
    finds: "listener-missing",
    follows: [/start the service on port (\d+)/, "start one host $1"],
    tidies: "docker rm -f one two",
  },
  {
    what: "the user asks about one of several containers that listen on the same unpublished port",
    breaks: "start one back 8085; start two back 8085; start three back 8085",
    ask: "192.0.2.2 two:8085",
    finds: "port-unpublished",
    follows: [/create two again with (--publish \S+)/, "start two back 8085 $1"],
    client: "connects 192.0.2.2 192.0.2.1:8085",
    tidies: "docker rm -f one two three",
  },
  {
    what: "the sender has the target's MAC address",
    breaks: `with_mac one front - --mac-address ${MAC}; with_mac two front 80 --mac-address ${MAC}`,
    ask: "one two:80",
    finds: "mac-twice",
    names: ["one", "two"],
    follows: [/create one again with (--mac-address \S+)/, "with_mac one front - $1"],
    tidies: "docker rm -f one two",
  },
  {
    what: "a third container has the target's MAC address",
    // A bridge delivers frames to the container that last sent from the MAC address. So the third
    // container pings continuously, and a static ARP entry stops the sender from prompting an ARP
    // reply from the target.
    breaks: `start one front -; with_mac two front 80 --mac-address ${MAC}; with_mac three front - --mac-address ${MAC}
      inside one ip neigh replace "$(address_of two)" lladdr ${MAC} dev eth0 nud noarp
      docker exec --detach three ping -i 0.02 172.30.1.1`,
    ask: "one two:80",
    finds: "mac-twice",
    names: ["two", "three"],
    follows: [/create three again with (--mac-address \S+)/, "with_mac three front - $1"],
    tidies: "docker rm -f one two three",
  },
  {
    what: "a VPN's two /1 routes capture the packets for the LAN",
    breaks: `start one front -; ${VPN}`,
    ask: "one 192.0.2.2:80",
    finds: "route-tunnel",
    names: ["128.0.0.0/1"],
    isDeliberate: true,
    blocked: "connects one 203.0.113.9:80",
    tidies: "inside one ip link del tun0",
  },
  ...[
    ["-F", "two:80"],
    ["-F OUTPUT", "example.test:80"],
  ].map(([flush, target]) => ({
    what: `the container has run iptables -t nat ${flush}`,
    breaks: `start one front -; start two front 80; inside one iptables -t nat ${flush}`,
    ask: `one ${target}`,
    finds: "name-rules",
  })),
];

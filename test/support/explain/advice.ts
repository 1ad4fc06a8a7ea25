import type { Cause } from "./causes.ts";

const MAC = "02:00:5e:00:53:01";
const NO_NETWORK_OF_THEIR_OWN = "docker rm -f one two; docker network rm one-two";

/** A VPN client's routes, which take all traffic and leave the default route in place. */
export const VPN = `inside one sh -ec 'ip tuntap add tun0 mode tun; ip address add 10.8.0.2/24 dev tun0; ip link set tun0 up
  ip route add 0.0.0.0/1 dev tun0; ip route add 128.0.0.0/1 dev tun0'`;

/**
 * Faults for which an obvious fix does not answer the question that was asked. Each has a real
 * client.
 */
export const WITH_CHECKED_ADVICE: readonly Cause[] = [
  {
    what: "enable_icc=false, and a target that is given by its address",
    breaks: "start one apart -; start two apart 80 --ip 172.30.5.20",
    ask: "one 172.30.5.20:80",
    finds: "network-icc",
    isDeliberate: true,
    tidies: NO_NETWORK_OF_THEIR_OWN,
  },
  {
    what: "enable_icc=false, and a name that Docker goes on resolving on that network",
    breaks: "start one apart -; start two apart 80",
    ask: "one two:80",
    finds: "network-icc",
    tidies: NO_NETWORK_OF_THEIR_OWN,
  },
  {
    what: "the target joins the sender's network, where the target has another address",
    breaks: "start one front -; start two apart 80 --ip 172.30.5.20",
    ask: "one 172.30.5.20:80",
    finds: "network-unshared",
  },
  {
    what: "the target joins the sender's network, where the target lacks its alias",
    breaks: "start one front -; start two apart 80 --network-alias store",
    ask: "one store:80",
    finds: "network-unshared",
  },
  {
    what: "the target's address on a network that the two do not share",
    breaks:
      "start one front -; start two back 80 --ip 172.30.2.20; docker network connect front two",
    ask: "one 172.30.2.20:80",
    finds: "address-unshared",
    names: ["back", "front"],
  },
  {
    what: "the same, and the two share only the default bridge",
    breaks:
      "start one bridge -; start two back 80 --ip 172.30.2.20; docker network connect bridge two",
    ask: "one 172.30.2.20:80",
    finds: "address-unshared",
  },
  {
    what: "the same, by an entry of --add-host",
    breaks: `start two back 80 --ip 172.30.2.20; docker network connect front two
      start one front - --add-host two:172.30.2.20`,
    ask: "one two:80",
    finds: "address-unshared",
  },
  {
    what: "a wrong port on the default bridge, where no name resolves",
    breaks: "start one bridge -; start two bridge 8443",
    ask: "one $(address_of two):443",
    finds: "listener-missing",
  },
  {
    what: "a wrong port from the host, which resolves no container's name",
    breaks: "start two front 8443 --ip 172.30.1.20 --publish 127.0.0.1:8084:443",
    ask: "host 172.30.1.20:443",
    finds: "listener-missing",
  },
  {
    what: "a port is published for a port on which nothing listens",
    breaks: "start two front 8443 --publish 127.0.0.1:8084:443",
    ask: "host 127.0.0.1:8084",
    finds: "listener-missing",
    follows: [/(--publish \S+)/, "start two front 8443 $1"],
    client:
      'docker run --rm --network host "$IMAGE" wget -SO /dev/null http://127.0.0.1:8084/ 2>&1 | grep -q HTTP/',
  },
  {
    what: "nothing serves a port of the host, and some container listens on that port",
    breaks: "start two back 8085",
    ask: "192.0.2.2 192.0.2.1:8085",
    finds: "port-unpublished",
    isGuess: true,
    follows: [/(--publish \S+)/, "start two back 8085 $1"],
    tidies: "docker rm -f two",
  },
  {
    what: "the same, and that container is on an internal network",
    breaks: "start two sealed 8085",
    ask: "192.0.2.2 192.0.2.1:8085",
    finds: "listener-missing",
    follows: [/start the service on port (\d+)/, "start one host $1"],
    tidies: "docker rm -f one two",
  },
  {
    what: "the question names one of two containers that listen on an unpublished port",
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
    // The bridge delivers to the container that has spoken last. So the third container keeps
    // talking, and no ARP request wakes the target.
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
    what: "a VPN's two routes take the packets for the LAN",
    breaks: `start one front -; ${VPN}`,
    ask: "one 192.0.2.2:80",
    finds: "route-tunnel",
    isDeliberate: true,
    blocked: "connects one 203.0.113.9:80",
    tidies: "inside one ip link del tun0",
  },
];

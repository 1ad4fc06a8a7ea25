import type { Cause } from "./causes.ts";

/** Shell code that gives a namespace the policy routing of a VPN client that spares the LAN. */
const vpnTable = (...destinations: readonly string[]): string =>
  `ip tuntap add vpn0 mode tun; ip link set vpn0 up; ip rule add priority 5270 lookup 52
  ip route add throw 192.0.2.0/24 table 52; ip route add throw 203.0.113.0/24 table 52
  for each in ${destinations.join(" ")}; do ip route add $each dev vpn0 table 52; done`;
const NO_VPN =
  "ip link del vpn0; ip route flush table 52; ip rule del lookup 52; ip rule del to 172.30.1.0/24 || :";
const SECOND = "start two front 80 --ip 172.30.1.200 -p 8084:80";

/** Without its name, the namespace wan is another machine, at which the traced path ends. */
const HIDE_WAN = "ip netns pids wan | head -n 1 >/run/wan.pid; ip netns del wan";
const SHOW_WAN = 'ip netns attach wan "$(cat /run/wan.pid)"';

/** Each client also uses a second container, which the question does not name. */
export const IN_A_VPN_TABLE: readonly Cause[] = [
  {
    what: "a VPN's routing table takes another machine's replies to a Docker network",
    breaks: `${SECOND}; start three back 80 --ip 172.30.2.200; ${vpnTable("default")}; ${HIDE_WAN}`,
    ask: "app 203.0.113.9:80",
    finds: "route-wrong",
    client: 'connects "$1" "$2"; connects two "$2"',
    blocked: "connects host 172.30.2.200:80",
    tidies: `${NO_VPN}; ${SHOW_WAN}`,
  },
  {
    what: "a VPN's routing table has more specific routes than a Docker network with published ports",
    breaks: `${SECOND}; ${vpnTable("172.30.1.0/25", "172.30.1.128/25")}`,
    ask: "192.0.2.2 192.0.2.1:15432",
    finds: "route-wrong",
    client: 'connects "$1" "$2"; connects "$1" 192.0.2.1:8084',
    tidies: NO_VPN,
  },
  {
    what: "a VPN's routing table in a container takes the replies to the container's neighbours",
    breaks: `${SECOND}; start one front 80; inside one sh -ec '${vpnTable("default")}'`,
    ask: "app one:80",
    finds: "route-wrong",
    client: 'connects "$1" "$2"; connects two "$2"',
    tidies: "docker rm -f one two",
  },
];

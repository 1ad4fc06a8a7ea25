import { type Cause, NO_TABLE, NO_USER_RULES, nft } from "./causes.ts";

export const WIDE_UPLINK = "ip link set uplink mtu 1500; ip -n wan link set eth0 mtu 1500";
export const DOWNLOAD = "docker exec one timeout 4 wget -qO /dev/null http://198.51.100.34/";
const STRANGER = "connects 203.0.113.9 192.0.2.1:15432";

/**
 * Faults that are typical of production servers, where firewall rules must stay in place and
 * clients have their own settings. Each test verifies the fix with a real client.
 */
export const ON_REAL_HOSTS: readonly Cause[] = [
  {
    what: "an iptables allowlist of clients also drops the replies to outgoing connections",
    breaks: "iptables -I DOCKER-USER -i uplink ! -s 192.0.2.2 -j DROP",
    ask: "app 203.0.113.9:80",
    finds: "firewall-rule",
    blocked: STRANGER,
    tidies: NO_USER_RULES,
  },
  {
    what: "an nftables allowlist of clients also drops the replies to outgoing connections",
    breaks: nft("forward", "iifname uplink ip saddr != 192.0.2.2 drop"),
    ask: "app 203.0.113.9:80",
    finds: "firewall-rule",
    blocked: STRANGER,
    tidies: NO_TABLE,
  },
  {
    what: "the last INPUT rule drops all new connections",
    breaks: "iptables -A INPUT -m conntrack --ctstate NEW -j DROP",
    ask: "app 172.30.1.1:7000",
    finds: "firewall-rule",
    blocked: "connects 192.0.2.2 192.0.2.1:7000",
    tidies: "iptables -F INPUT",
  },
  {
    what: "a rule in the raw table drops packets for a published port before NAT",
    breaks: "iptables -t raw -I PREROUTING -p tcp --dport 15432 -j DROP",
    ask: "192.0.2.2 192.0.2.1:15432",
    finds: "firewall-rule",
    blocked: STRANGER,
    tidies: "iptables -t raw -F PREROUTING",
  },
  {
    what: "a VPN kill switch drops all outgoing packets of the container",
    breaks:
      "start one front -; inside one iptables -A OUTPUT -o lo -j ACCEPT; inside one iptables -P OUTPUT DROP",
    ask: "one db:5432",
    finds: "firewall-port",
    isDeliberate: true,
    blocked: "connects one 203.0.113.9:80",
    tidies: "inside one iptables -P OUTPUT ACCEPT",
  },
  {
    what: "one of a service's three replicas does not listen",
    breaks:
      "service shop web one front 80; service shop web two front -; service shop web three front 80",
    ask: "app web:80",
    finds: "listener-missing",
    follows: [/--follow (\S+)/, "docker exec $1 httpd -p 80"],
    client: 'for each in one two three; do connects app "$(address_of $each):80"; done',
    tidies: "docker rm -f one two three",
  },
  {
    what: "two Compose projects on one network have a service of the same name",
    breaks:
      "service shop cache one front 80; service blog cache two front -; service shop web three front -",
    ask: "three cache:80",
    finds: "name-ambiguous",
    client: `for each in $(docker exec three nslookup -type=a "$(echo $2 | cut -d: -f1)" | grep -o '172[0-9.]*'); do connects three $each:80; done`,
    tidies: "docker rm -f one two three",
  },
  {
    what: "ndots:5 makes a wildcard search domain capture an outside name",
    breaks: "start one front - --dns 192.0.2.2 --dns-search wildcard.test --dns-option ndots:5",
    ask: "one example.test:80",
    finds: "name-search",
  },
  {
    what: "a stale --add-host entry overrides a container's name",
    breaks: "start one front - --add-host db:192.0.2.2",
    ask: "one db:5432",
    finds: "name-shadowed",
    follows: [/create (\S+)/, "start $1 front -"],
  },
  {
    what: "localhost resolves to ::1 first, and the server listens only on IPv4",
    breaks: "start one six 0.0.0.0:80",
    ask: "one localhost:80",
    finds: "ipv6-first",
    client: `docker run --rm --network container:one "$BOX" sh -c 'socat /dev/null "tcp:$(getent ahosts $0 | sed "s/ .*//; s/.*:.*/[&]/; q"):80"' "$(echo $2 | cut -d: -f1)"`,
  },
  {
    what: "a UDP server is published as TCP",
    breaks: "start one front - -p 5140:514; serve one udp 514",
    ask: "192.0.2.2 192.0.2.1:5140/udp",
    finds: "port-protocol",
    follows: [/(--publish \S+)/, "start one front - $1; serve one udp 514"],
  },
  {
    what: "http_proxy sends the requests for another container to the proxy",
    breaks:
      "start two front -; serve two download 80; start one front - -e http_proxy=http://192.0.2.2:3128",
    ask: "one http://two/",
    finds: "proxy-detour",
    follows: [
      /with (\S+) in no_proxy/,
      "start one front - -e http_proxy=http://192.0.2.2:3128 -e no_proxy=$1",
    ],
    client:
      'docker run --rm --network container:one $(docker exec one env | sed -n "/_proxy/s/^/-e /p") "$BOX" curl -fso /dev/null $2',
  },
  {
    what: "the uplink has a small MTU, and the router beyond sends no ICMP",
    breaks: "start one front -; narrow_uplink",
    ask: "one 198.51.100.34:80",
    finds: "mtu",
    client: DOWNLOAD,
    tidies: WIDE_UPLINK,
  },
  {
    what: "an outside client is not on the allowlist of a published port",
    breaks:
      "iptables -I DOCKER-USER -i uplink -p tcp ! -s 192.0.2.50 -m conntrack --ctorigdstport 15432 --ctdir ORIGINAL -j DROP",
    ask: "192.0.2.2 192.0.2.1:15432",
    finds: "firewall-rule",
    isDeliberate: true,
    blocked: STRANGER,
    tidies: NO_USER_RULES,
  },
  {
    what: "the container routes its replies to an outside client into a tunnel",
    breaks:
      "start one front 80 -p 8083:80; inside one sh -ec 'ip tuntap add tun0 mode tun; ip link set tun0 up; ip route add default dev tun0 table 9; ip rule add table 9'",
    ask: "192.0.2.2 192.0.2.1:8083",
    finds: "route-asymmetric",
    isDeliberate: true,
    blocked: "connects one 203.0.113.9:80",
    tidies: "inside one ip link del tun0",
  },
  {
    what: "NAT picks a source address of the host that the upstream network blocks",
    breaks: `ip address add 192.0.2.50/24 dev uplink; ip route replace 203.0.113.0/24 via 192.0.2.2 src 192.0.2.50
      ip -n wan xfrm policy add src 192.0.2.1 dir in action block`,
    ask: "app 203.0.113.9:80",
    finds: "nat-source",
    tidies: `ip -n wan xfrm policy flush; ip route replace 203.0.113.0/24 via 192.0.2.2; ip address del 192.0.2.50/24 dev uplink
      iptables -t nat -D POSTROUTING -s 172.30.1.10 -o uplink -j SNAT --to-source 192.0.2.50`,
  },
  {
    what: "a Docker subnet contains the address of a machine behind the default route",
    breaks:
      "ip -n wan address add 172.30.9.9/32 dev lo; docker network create --subnet 172.30.9.0/24 clash",
    ask: "host 172.30.9.9:80",
    finds: "neighbour-missing",
    follows: [/give (\S+)/, "docker network rm $1"],
  },
  {
    what: "the sender shares the network namespace of a container that has restarted",
    breaks: "start one front -; beside two one 80; docker restart -t 0 one",
    ask: "two db:5432",
    finds: "network-stale",
  },
  {
    what: "the server shares the network namespace of a container that has restarted",
    breaks: "start one front -; beside two one 80; docker restart -t 0 one",
    ask: "app one:80",
    finds: "network-stale",
  },
  {
    what: "the target shares another container's network namespace, so its own name does not resolve",
    breaks: "start one front -; beside two one 80",
    ask: "app two:80",
    finds: "name-unknown",
    tidies: "docker rm -f two",
  },
  {
    what: "the sender is on an internal network, and the target's service name must resolve on that network",
    breaks: "service shop worker one sealed -; service shop cache two front 80",
    ask: "one cache:80",
    finds: "network-unshared",
    isDeliberate: true,
    blocked: "connects one 203.0.113.9:80",
    tidies: "start one front -; docker rm -f two",
  },
];

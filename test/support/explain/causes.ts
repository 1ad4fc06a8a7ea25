/** A fault in the scene of fixture.sh. Its healthy twin is the same question after the fix. */
export interface Cause {
  readonly what: string;
  readonly breaks?: string;
  readonly ask: string;
  readonly finds: string;
  /**
   * Only its owner knows how a container or a service is started, so these fixes name a setting.
   * The pattern takes it from the fix, and the script uses it as $1. `connect to X` changes the
   * question; any other fix is pasted.
   */
  readonly follows?: readonly [RegExp, string];
  readonly tidies?: string;
  /**
   * A real client, which fails before the fix and succeeds after it. `$1` and `$2` are the words of
   * the question.
   */
  readonly client?: string;
  /** A client that must still fail after the fix. */
  readonly blocked?: string;
  /** Whether the answer must say what a change would expose. */
  readonly isDeliberate?: true;
  /** Whether the answer must say that it is a guess. */
  readonly isGuess?: true;
  /** Names and addresses that the fault must mention. */
  readonly names?: readonly string[];
  /** What the fix must outlast, such as a reload of the firewall. */
  readonly survives?: string;
}

export const nft = (hook: string, rule: string, policy = "accept") =>
  `nft 'table inet mine { chain c { type filter hook ${hook} priority -5; policy ${policy}; ${rule}; }; }'`;
export const NO_USER_RULES = "iptables -F DOCKER-USER; iptables -A DOCKER-USER -j RETURN";
export const NO_TABLE = "nft delete table inet mine";

export const CAUSES: readonly Cause[] = [
  { what: "localhost is the container itself", ask: "app localhost:5432", finds: "localhost" },
  { what: "localhost is meant for the host", ask: "app 127.0.0.1:7000", finds: "localhost" },
  {
    what: "no shared network",
    breaks: "start one back -",
    ask: "one db:5432",
    finds: "network-unshared",
  },
  {
    what: "no shared network, by address",
    breaks: "start one back -",
    ask: "one 172.30.1.11",
    finds: "network-unshared",
  },
  {
    what: "the default bridge has no names",
    breaks: "start one bridge -; start two bridge 80",
    ask: "one two:80",
    finds: "name-default-bridge",
  },
  { what: "a misspelt name", ask: "app databse:5432", finds: "name-unknown" },
  {
    what: "a missing alias",
    breaks: "start one front 80 --label com.docker.compose.service=cache",
    ask: "app cache:80",
    finds: "container-name",
  },
  {
    what: "a stopped container",
    breaks: "start one front 80; docker kill one",
    ask: "app one:80",
    finds: "container-stopped",
  },
  {
    what: "a container listens on 127.0.0.1",
    breaks: "start one front 127.0.0.1:80",
    ask: "app one:80",
    finds: "listener-address",
    follows: [/listen on (\S+)/, "start one front $1:80"],
  },
  {
    what: "the same behind a published port",
    breaks: "start one front 127.0.0.1:80 -p 8080:80",
    ask: "host localhost:8080",
    finds: "listener-address",
    follows: [/listen on (\S+)/, "start one front $1:80 -p 8080:80"],
  },
  {
    what: "the host listens on 127.0.0.1",
    breaks: "start one host 127.0.0.1:7001",
    ask: "app host:7001",
    finds: "listener-address",
    follows: [/listen on (\S+)/, "start one host $1:7001"],
  },
  {
    what: "nothing listens yet",
    breaks: "start one front -",
    ask: "app one:80",
    finds: "listener-missing",
    follows: [/port (\d+)/, "docker exec one httpd -p $1"],
  },
  {
    what: "the host's port is used between containers",
    ask: "app db:15432",
    finds: "listener-missing",
  },
  {
    what: "a port is not published",
    breaks: "start one front 8081",
    ask: "host localhost:8081",
    finds: "port-unpublished",
    follows: [/(--publish \S+)/, "start one front 8081 $1"],
  },
  {
    what: "a port is published on another address",
    breaks: "start one front 80 -p 127.0.0.1:8082:80",
    ask: "wan 192.0.2.1:8082",
    finds: "port-address",
    follows: [/(--publish \S+)/, "start one front 80 $1"],
  },
  {
    what: "host.docker.internal is missing",
    breaks: "start one front -",
    ask: "one host.docker.internal:7000",
    finds: "name-host",
  },
  {
    what: "the host's policy blocks containers",
    breaks: "iptables -P INPUT DROP",
    ask: "app host:7000",
    finds: "firewall-port",
    tidies: "iptables -P INPUT ACCEPT; iptables -F INPUT",
    blocked: "connects db 172.30.1.1:7000",
  },
  {
    what: "one of several rules rejects containers",
    breaks:
      "iptables -A INPUT -m mark --mark 7 -j DROP; iptables -A INPUT -i front0 -p tcp -j REJECT",
    ask: "app host:7000",
    finds: "firewall-rule",
    tidies: "iptables -F INPUT",
    blocked: "connects db 172.30.1.1:7000",
  },
  {
    what: "a rule in a container has shell code and a second line in its comment",
    breaks: `inside db iptables -A INPUT -p tcp -m comment --comment '$(echo x) costs $5!\n-A INPUT -j "ACCEPT"' -j REJECT`,
    ask: "app db:5432",
    finds: "firewall-rule",
    blocked: "connects host 172.30.1.11:5432",
    tidies: "inside db iptables -F INPUT",
  },
  {
    what: "a rule without a counter in another nftables table",
    breaks: nft("forward", "tcp dport 99 drop; ip daddr 172.30.1.11 drop"),
    ask: "app db",
    finds: "firewall-rule",
    tidies: NO_TABLE,
    blocked: "connects app db:5432",
  },
  {
    what: "the policy of another nftables table",
    breaks: nft("forward", "tcp dport 99 accept", "drop"),
    ask: "wan 192.0.2.1:15432",
    finds: "firewall-port",
    tidies: NO_TABLE,
    blocked: "connects app 203.0.113.9:80",
  },
  {
    what: "forwarding is off",
    breaks: "sysctl -w net.ipv4.ip_forward=0",
    ask: "app 203.0.113.9:80",
    finds: "ip-forward",
  },
  {
    what: "NAT is gone",
    breaks: "iptables -t nat -D POSTROUTING -s 172.30.1.0/24 ! -o front0 -j MASQUERADE",
    ask: "app 203.0.113.9:80",
    finds: "engine-rules",
  },
  {
    what: "upstream DNS is dead",
    breaks: "start one front - --dns 192.0.2.77",
    ask: "one example.test:80",
    finds: "name-upstream",
    follows: [/(--dns) ADDRESS/, "start one front - $1 192.0.2.2"],
  },
  {
    what: "upstream DNS is blocked",
    breaks: "iptables -I DOCKER-USER -p udp --dport 53 -j DROP",
    ask: "app example.test:80",
    finds: "firewall-rule",
    blocked: "connects db example.test:80",
    tidies: NO_USER_RULES,
  },
  {
    what: "a wrong nameserver",
    breaks: "docker exec app sh -c 'echo nameserver 192.0.2.2 >/etc/resolv.conf'",
    ask: "app db:5432",
    finds: "name-server",
  },
  {
    what: "a subnet hides a route",
    breaks: "docker network create --subnet 203.0.113.0/25 clash",
    ask: "app 203.0.113.9:80",
    finds: "subnet-overlap",
  },
  {
    what: "a route hides a subnet",
    breaks: "ip route add 172.30.1.0/25 via 192.0.2.2",
    ask: "host db:5432",
    finds: "route-wrong",
    tidies: "ip route del 172.30.1.0/25; ip route del 172.30.1.11",
  },
  {
    what: "MTU 1000 on a veth",
    breaks: 'ip link set "$(veth_of db)" mtu 1000',
    ask: "app db:5432",
    finds: "mtu",
  },
  {
    what: "MTU 1000 in the sender",
    breaks: "inside app ip link set eth0 mtu 1000",
    ask: "app db",
    finds: "mtu",
  },
  {
    what: "an uplink with a small MTU, and no ICMP to say so",
    breaks:
      "start one front -; ip link set uplink mtu 1400; ip -n wan link set eth0 mtu 1400; iptables -A OUTPUT -p icmp --icmp-type 3 -j DROP",
    ask: "one 203.0.113.9:80",
    finds: "mtu",
    tidies: "ip link set uplink mtu 1500; ip -n wan link set eth0 mtu 1500; iptables -F OUTPUT",
  },
  {
    what: "a router does not forward",
    breaks: "ip netns exec router sysctl -w net.ipv4.ip_forward=0",
    ask: "left right",
    finds: "ip-forward",
  },
  {
    what: "no route back through a router",
    breaks: "ip -n right route del default",
    ask: "left right",
    finds: "route-missing",
  },
];

/**
 * A test case for `lab explain`: a fault in the network that fixture.sh builds. After the fix is
 * applied, the same question must report no fault.
 */
export interface Cause {
  /** Describes the fault, for the test's title. */
  readonly what: string;
  /** Shell code that causes the fault. */
  readonly breaks?: string;
  /** The question: the sender and the target, as arguments of `lab explain`. */
  readonly ask: string;
  /** The id of the only finding that `lab explain` must report. */
  readonly finds: string;
  /**
   * How to apply a fix that is advice instead of a command, because only the user knows how a
   * container or service is started. The pattern extracts the advised setting from the fix, and the
   * script receives the setting as `$1`. Without `follows`, the fix `connect to X` changes the
   * question's target, and any other fix is run as a shell command.
   */
  readonly follows?: readonly [RegExp, string];
  /** Shell code that cleans up after the test. */
  readonly tidies?: string;
  /**
   * A real client command, which must fail before the fix and succeed after the fix. `$1` and `$2`
   * are the sender and the target from `ask`.
   */
  readonly client?: string;
  /**
   * A client command that must still fail after the fix, to prove that the fix allows no extra
   * traffic.
   */
  readonly blocked?: string;
  /** True if the block may be intentional, so the finding must warn about what the fix exposes. */
  readonly isDeliberate?: true;
  /** True if the finding's caution must state that the diagnosis is a guess. */
  readonly isGuess?: true;
  /** True if the fix restores what Docker sets up at each start, and so need not last. */
  readonly isRestoring?: true;
  /** Names and addresses that the finding's title must contain. */
  readonly names?: readonly string[];
  /** A command, such as a firewall reload, after which the fix must still work. */
  readonly survives?: string;
  /** True for the case that represents its family of causes in the gate. */
  readonly isInGate?: true;
}

export const nft = (hook: string, rule: string, policy = "accept") =>
  `nft 'table inet mine { chain c { type filter hook ${hook} priority -5; policy ${policy}; ${rule}; }; }'`;
export const NO_USER_RULES = "iptables -F DOCKER-USER; iptables -A DOCKER-USER -j RETURN";
export const NO_TABLE = "nft delete table inet mine";

export const CAUSES: readonly Cause[] = [
  {
    what: "a container uses localhost to reach another container",
    ask: "app localhost:5432",
    finds: "localhost",
  },
  {
    what: "a container uses 127.0.0.1 to reach the host",
    ask: "app 127.0.0.1:7000",
    finds: "localhost",
  },
  {
    what: "two containers share no network",
    isInGate: true,
    breaks: "start one back -",
    ask: "one db:5432",
    finds: "network-unshared",
  },
  {
    what: "two containers share no network, and the target is given by its address",
    breaks: "start one back -",
    ask: "one 172.30.1.11",
    finds: "network-unshared",
  },
  ...Object.entries({
    "only root can read resolv.conf": "chmod 600 /etc/resolv.conf",
    "only root can enter /etc": "chmod 700 /etc",
    "only root can read the name's entry in /etc/hosts":
      "echo 172.30.1.11 db >>/etc/hosts; chmod 640 /etc/hosts; : >/etc/resolv.conf",
  }).map(([what, script]) => ({
    what: `${what}, and the service runs as another user`,
    breaks: `start one front - --user 1000:1000; docker exec --user 0 one sh -ec '${script}'`,
    ask: "one db:5432",
    finds: "name-permission",
    client: "docker exec one nc -w 2 db 5432 -e true",
  })),
  {
    what: "root without capabilities cannot read resolv.conf",
    breaks: `start one front - --cap-drop ALL; file=$(docker inspect -f {{.ResolvConfPath}} one); chown 5:5 $file; chmod 600 $file`,
    ask: "one db:5432",
    finds: "name-permission",
    client: "docker exec one nc -w 2 db 5432 -e true",
  },
  {
    what: "a rule drops only the packets of the service's user",
    breaks: `start one front - --user 1000:1000
      nsenter --net --target $(docker inspect -f {{.State.Pid}} one) ${nft("output", "meta skuid 1000 tcp dport 5432 counter drop")}`,
    ask: "one db:5432",
    finds: "firewall-rule",
    client: "docker exec one nc -w 2 db 5432 -e true",
  },
  {
    what: "container names do not resolve on the default bridge",
    isInGate: true,
    breaks: "start one bridge -; start two bridge 80",
    ask: "one two:80",
    finds: "name-default-bridge",
  },
  { what: "the target's name is misspelt", ask: "app databse:5432", finds: "name-unknown" },
  {
    what: "the target lacks the network alias of its Compose service",
    breaks: "start one front 80 --label com.docker.compose.service=cache",
    ask: "app cache:80",
    finds: "container-name",
  },
  {
    what: "the target container is stopped",
    isInGate: true,
    breaks: "start one front 80; docker kill one",
    ask: "app one:80",
    finds: "container-stopped",
  },
  {
    what: "the target container listens only on 127.0.0.1",
    breaks: "start one front 127.0.0.1:80",
    ask: "app one:80",
    finds: "listener-address",
    follows: [/listen on (\S+)/, "start one front $1:80"],
  },
  {
    what: "the container behind a published port listens only on 127.0.0.1",
    isInGate: true,
    breaks: "start one front 127.0.0.1:80 -p 8080:80",
    ask: "host localhost:8080",
    finds: "listener-address",
    follows: [/listen on (\S+)/, "start one front $1:80 -p 8080:80"],
  },
  {
    what: "a server on the host listens only on 127.0.0.1",
    breaks: "start one host 127.0.0.1:7001",
    ask: "app host:7001",
    finds: "listener-address",
    follows: [/listen on (\S+)/, "start one host $1:7001"],
  },
  {
    what: "a server binds to its host name, and its own check on localhost fails",
    breaks: "start one front 172.30.1.20:80 --ip 172.30.1.20",
    ask: "one 127.0.0.1:80",
    finds: "listener-address",
    follows: [/listen on (\S+)$/, "start one front $1:80 --ip 172.30.1.20"],
    client: "connects one 127.0.0.1:80 && connects app one:80",
  },
  {
    what: "the sender has used up its source ports",
    breaks: `start one front - --sysctl net.ipv4.ip_local_port_range="40000 40019"
      inside one bash --norc -c 'for n in {1..20}; do : </dev/tcp/172.30.1.11/5432; done'`,
    ask: "one db:5432",
    finds: "source-ports",
    client: "docker exec one nc -w 2 172.30.1.11 5432 -e true",
  },
  {
    what: "nothing listens on the target's port",
    breaks: "start one front -",
    ask: "app one:80",
    finds: "listener-missing",
    follows: [/port (\d+)/, "docker exec one httpd -p $1"],
  },
  {
    what: "a container connects to another container's published port instead of the container port",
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
    what: "a port is published on 127.0.0.1 only, and the client is outside",
    breaks: "start one front 80 -p 127.0.0.1:8082:80",
    ask: "wan 192.0.2.1:8082",
    finds: "port-address",
    follows: [/(--publish \S+)/, "start one front 80 $1"],
  },
  {
    what: "host.docker.internal is not defined in the container",
    breaks: "start one front -",
    ask: "one host.docker.internal:7000",
    finds: "name-host",
  },
  {
    what: "the host's INPUT policy drops packets from containers",
    breaks: "iptables -P INPUT DROP",
    ask: "app host:7000",
    finds: "firewall-port",
    tidies: "iptables -P INPUT ACCEPT; iptables -F INPUT",
    blocked: "connects db 172.30.1.1:7000",
  },
  {
    what: "one of several INPUT rules rejects packets from containers",
    isInGate: true,
    breaks:
      "iptables -A INPUT -m mark --mark 7 -j DROP; iptables -A INPUT -i front0 -p tcp -j REJECT",
    ask: "app host:7000",
    finds: "firewall-rule",
    tidies: "iptables -F INPUT",
    blocked: "connects db 172.30.1.1:7000",
  },
  {
    what: "a rejecting rule in a container has a comment with shell code and a newline",
    breaks: `inside db iptables -A INPUT -p tcp -m comment --comment '$(echo x) costs $5!\n-A INPUT -j "ACCEPT"' -j REJECT`,
    ask: "app db:5432",
    finds: "firewall-rule",
    blocked: "connects host 172.30.1.11:5432",
    tidies: "inside db iptables -F INPUT",
  },
  {
    what: "a rule without a counter in a custom nftables table drops the packets",
    breaks: nft("forward", "tcp dport 99 drop; ip daddr 172.30.1.11 drop"),
    ask: "app db",
    finds: "firewall-rule",
    tidies: NO_TABLE,
    blocked: "connects app db:5432",
  },
  {
    what: "the policy of a custom nftables table drops the packets",
    breaks: nft("forward", "tcp dport 99 accept", "drop"),
    ask: "wan 192.0.2.1:15432",
    finds: "firewall-port",
    tidies: NO_TABLE,
    blocked: "connects app 203.0.113.9:80",
  },
  {
    what: "IP forwarding is off on the host",
    breaks: "sysctl -w net.ipv4.ip_forward=0",
    ask: "app 203.0.113.9:80",
    finds: "ip-forward",
  },
  {
    what: "Docker's MASQUERADE rule was deleted",
    isInGate: true,
    breaks: "iptables -t nat -D POSTROUTING -s 172.30.1.0/24 ! -o front0 -j MASQUERADE",
    ask: "app 203.0.113.9:80",
    finds: "engine-rules",
  },
  {
    what: "the upstream DNS server does not respond",
    isInGate: true,
    breaks: "start one front - --dns 192.0.2.77",
    ask: "one example.test:80",
    finds: "name-upstream",
    follows: [/(--dns) ADDRESS/, "start one front - $1 192.0.2.2"],
  },
  {
    what: "a firewall rule blocks the upstream DNS server",
    breaks: "iptables -I DOCKER-USER -p udp --dport 53 -j DROP",
    ask: "app example.test:80",
    finds: "firewall-rule",
    blocked: "connects db example.test:80",
    tidies: NO_USER_RULES,
  },
  {
    what: "the container's resolv.conf names the wrong DNS server",
    breaks: "docker exec app sh -c 'echo nameserver 192.0.2.2 >/etc/resolv.conf'",
    ask: "app db:5432",
    finds: "name-server",
  },
  {
    what: "a Docker subnet overlaps the host's route to the target",
    breaks: "docker network create --subnet 203.0.113.0/25 clash",
    ask: "app 203.0.113.9:80",
    finds: "subnet-overlap",
  },
  {
    what: "a more specific host route overrides the route to a Docker subnet",
    breaks: "ip route add 172.30.1.0/25 via 192.0.2.2",
    ask: "host db:5432",
    finds: "route-wrong",
    tidies: "ip route del 172.30.1.0/25; ip route del 172.30.1.11",
  },
  {
    what: "the host end of the target's veth pair has MTU 1000",
    isInGate: true,
    breaks: 'ip link set "$(veth_of db)" mtu 1000',
    ask: "app db:5432",
    finds: "mtu",
  },
  {
    what: "the sender's interface has MTU 1000",
    breaks: "inside app ip link set eth0 mtu 1000",
    ask: "app db",
    finds: "mtu",
  },
  {
    what: "the uplink has a small MTU, and the host drops the ICMP errors that report it",
    breaks:
      "start one front -; ip link set uplink mtu 1400; ip -n wan link set eth0 mtu 1400; iptables -A OUTPUT -p icmp --icmp-type 3 -j DROP",
    ask: "one 203.0.113.9:80",
    finds: "mtu",
    tidies: "ip link set uplink mtu 1500; ip -n wan link set eth0 mtu 1500; iptables -F OUTPUT",
  },
  {
    what: "IP forwarding is off on a router",
    breaks: "ip netns exec router sysctl -w net.ipv4.ip_forward=0",
    ask: "left right",
    finds: "ip-forward",
  },
  {
    what: "the target has no return route through the router",
    isInGate: true,
    breaks: "ip -n right route del default",
    ask: "left right",
    finds: "route-missing",
  },
];

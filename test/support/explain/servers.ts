import type { Cause } from "./causes.ts";

const ENGINES_PROXY = "http://192.0.2.2:3128";
/**
 * Shell code that makes the upstream network drop direct traffic to example.test, as a corporate
 * firewall does. The site is then reachable only through the proxy.
 */
const ONLY_BY_PROXY = "ip -n wan xfrm policy add dst 203.0.113.9 dir in action block";
const CURL = `docker run --rm --network container:one $(docker exec one env | sed -n "/_proxy/s/^/-e /p") "$BOX" curl -m 3 -fso /dev/null`;
const SETTING_THE_PROXY = [/create one again with (.*)/, "start one front - $1"] as const;

/** Faults that need the test network to be prepared with the script `SERVER`. */
export const ON_A_SERVER: readonly Cause[] = [
  ...["bridge", "front"].flatMap((network) =>
    [
      ["is down", "192.0.2.77"],
      ["does not know the name", "192.0.2.3"],
    ].map(([state, server = ""]) => ({
      what: `the host's name server has changed, and the old server ${state}, on the network ${network}`,
      breaks: `use_name_server ${server}; start_with_hosts_servers one ${network}; use_name_server 192.0.2.2`,
      ask: "one example.test:80",
      finds: "name-stale",
      names: [server, "192.0.2.2"],
    })),
  ),
  ...["http://example.test/", "example.test:80"].map((target) => ({
    what: `the engine has a proxy and the container has none, for ${target}`,
    breaks: `start one front -; ${ONLY_BY_PROXY}`,
    ask: `one ${target}`,
    finds: "proxy-missing",
    follows: SETTING_THE_PROXY,
    client: `${CURL} http://example.test/`,
    tidies: "ip -n wan xfrm policy flush",
  })),
  {
    what: "the engine has a proxy, and only the proxy resolves outside names",
    breaks: "start one front -",
    ask: "one http://elsewhere.test/",
    finds: "proxy-missing",
    follows: SETTING_THE_PROXY,
    client: `${CURL} http://elsewhere.test/`,
  },
  {
    what: "the FORWARD chain was flushed",
    breaks: "iptables -P FORWARD DROP; iptables -F FORWARD",
    ask: "203.0.113.9 192.0.2.1:15432",
    finds: "engine-rules",
  },
];

/**
 * Shell code that makes the test network resemble a server, with a fake systemd, ufw, firewalld, a
 * DNS server, and an HTTP proxy that the engine uses.
 */
export const SERVER = `imitate_systemd; install_managers; use_name_server 192.0.2.2; serve_in_wan download 3128
  restart_engine HTTP_PROXY=${ENGINES_PROXY} HTTPS_PROXY=${ENGINES_PROXY}; docker start app db on-host`;

const TO_A_CONTAINER =
  "start one front 80 --ip 172.30.1.20; ip -n wan route replace 172.30.1.0/24 via 192.0.2.1";
const NO_WAY_TO_CONTAINERS = "ip -n wan route del 172.30.1.0/24";

/** Faults on a host that runs a real ufw. */
export const UNDER_UFW: readonly Cause[] = [
  {
    what: "ufw blocks forwarding to a container's address",
    breaks: TO_A_CONTAINER,
    ask: "wan 172.30.1.20:80",
    finds: "firewall-port",
    client: "connects 192.0.2.2 172.30.1.20:80",
    survives: "ufw reload",
    blocked: "connects 203.0.113.9 172.30.1.20:80",
    tidies: "ufw route allow to 172.30.1.20",
  },
];

/**
 * Shell code that reloads firewalld, and waits until the engine has restored its iptables rules,
 * which happens shortly after the reload.
 */
const RELOAD =
  "firewall-cmd --reload; until iptables -t nat -S | grep -q 'dport 15432'; do sleep 0.2; done";

/**
 * Faults on a host where a real firewalld was started after the engine. The order matters, because
 * each case relies on the fixes of the previous cases.
 */
export const UNDER_FIREWALLD: readonly Cause[] = [
  {
    what: "firewalld was started after the engine",
    ask: "app 203.0.113.9:80",
    finds: "engine-zone",
    survives: RELOAD,
  },
  {
    what: "a bridge is missing from firewalld's docker zone, and Docker's isolation rules are lost too",
    breaks: `firewall-cmd --zone=docker --remove-interface=front0; iptables -F DOCKER-ISOLATION-STAGE-2`,
    ask: "app 203.0.113.9:80",
    finds: "firewall-port",
    isDeliberate: true,
    survives: RELOAD,
  },
  {
    what: "the uplink is in a non-default firewalld zone, and a rule of that zone rejects the port",
    breaks: `docker start on-host
      for stored in "" --permanent; do
        firewall-cmd $stored --zone=work --add-interface=uplink
        firewall-cmd $stored --zone=work --add-rich-rule='rule family=ipv4 port port=7000 protocol=tcp reject'
      done`,
    ask: "192.0.2.2 192.0.2.1:7000",
    finds: "firewall-port",
    survives: RELOAD,
    blocked: "connects 203.0.113.9 192.0.2.1:7000",
    tidies: "firewall-cmd --zone=trusted --change-interface=uplink",
  },
  {
    what: "firewalld blocks forwarding to a container's address",
    breaks: `firewall-cmd --zone=work --change-interface=uplink; ${TO_A_CONTAINER}; iptables -P FORWARD ACCEPT`,
    ask: "wan 172.30.1.20:80",
    finds: "firewall-port",
    client: "connects 192.0.2.2 172.30.1.20:80",
    survives: RELOAD,
    tidies: NO_WAY_TO_CONTAINERS,
  },
];

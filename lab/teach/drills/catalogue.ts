import { hostOf, PORTS } from "../../../components/internal/index.ts";
import type { EnvironmentContext } from "../../verify/findings/context.ts";
import {
  addressOf,
  detachedFromBridge,
  extraInterface,
  type FaultPlanner,
  hostVethDown,
  insertedFirewallRule,
  loopbackDown,
  memberStopped,
  nameAdded,
  nameRemoved,
  noDefaultRoute,
  ownInterfaceDown,
  paused,
  readdressed,
  tunnelUnplugged,
  withOtherObject,
  withUnreachableRoute,
  wrongNeighbour,
} from "./breaks.ts";
import { nodeNamed } from "./objects.ts";

/**
 * A troubleshooting exercise that breaks a lab on purpose. The learner sees the drill's name, so
 * the name must not give away the cause.
 */
export interface Drill {
  readonly name: string;
  readonly lab: string;
  /**
   * The drill's difficulty:
   *
   * - 1: a single command reveals the cause.
   * - 2: the learner must compare two objects.
   * - 3: the learner must follow packets along their path.
   */
  readonly level: 1 | 2 | 3;
  readonly breaks: FaultPlanner;
  readonly symptom: string;
  /**
   * Where the drill's fault shows up. `at` is the object that has the symptom, `check` is the check
   * that fails (in the syntax of `lab verify --only`), and `finding` is the id of the finding that
   * names the cause.
   */
  readonly shows: { readonly at: string; readonly check: string; readonly finding: string };
  readonly hints: readonly [string, string];
  readonly teaches: string;
}

const portOf = (context: EnvironmentContext, base: string): number =>
  Number.parseInt(nodeNamed(context, base).facts.listens ?? "", 10);
const hostAddressOf = (context: EnvironmentContext, base: string): string | undefined =>
  context.outputs.hosts[hostOf(nodeNamed(context, base).id) ?? ""]?.address;

const BY_LAB: Readonly<Record<string, Readonly<Record<string, Omit<Drill, "name" | "lab">>>>> = {
  namespaces: {
    self: {
      level: 1,
      breaks: loopbackDown("test1"),
      symptom: "test1 cannot ping 127.0.0.1.",
      shows: { at: "test1", check: "3.2-loopback-1", finding: "interface-down" },
      hints: ["No veth pair is involved.", "List the interfaces of test1 with their states."],
      teaches:
        "Packets to a namespace's own addresses pass lo, which is down until someone sets it up.",
    },
    carrier: {
      level: 1,
      breaks: ownInterfaceDown("test2"),
      symptom: "test1 does not reach test2, although nothing in test1 has changed.",
      shows: { at: "test1", check: "3.5-ping-1", finding: "interface-down" },
      hints: ["ip link in test1 says NO-CARRIER.", "A veth pair has two ends."],
      teaches: "One end of a veth pair has a carrier only while the other is up.",
    },
    mute: {
      level: 1,
      breaks: readdressed("test2"),
      symptom: "Both ends of the veth pair are up, and test2 does not answer test1.",
      shows: { at: "test1", check: "3.5-ping-1", finding: "address-missing" },
      hints: [
        "A capture shows ARP requests without a reply.",
        "Who has the address that test1 asks for?",
      ],
      teaches:
        "A link carries frames without any address, but only the owner of an address answers ARP.",
    },
    unreachable: {
      level: 2,
      breaks: readdressed("test1", 32),
      symptom: 'test1 has its address, and ping says "Network is unreachable".',
      shows: { at: "test1", check: "3.5-ping-1", finding: "address-extra" },
      hints: [
        "List the routes of test1.",
        "Compare the addresses of both ends, to the last digit.",
      ],
      teaches: "The prefix length creates the route to the neighbours. With /32 there are none.",
    },
    ignored: {
      level: 3,
      breaks: wrongNeighbour("test1", "test2"),
      symptom: "Pings from test1 arrive at test2, which ignores them.",
      shows: { at: "test1", check: "3.5-ping-1", finding: "neighbour-fixed" },
      hints: [
        "A capture shows no ARP before the ping.",
        "Compare ip neigh in test1 with ip link in test2.",
      ],
      teaches:
        "An interface drops frames for another MAC address, and a permanent ARP entry is never checked.",
    },
  },
  bridge: {
    alone: {
      level: 1,
      breaks: hostVethDown("test5"),
      symptom: "test5 reaches nothing.",
      shows: { at: "test5", check: "4.2-reach", finding: "interface-down" },
      hints: [
        "Look at the state of its eth0.",
        "eth0@ifN names the other end: interface N of the host.",
      ],
      teaches: "A container's eth0 is one end of a veth pair, and the host has the other.",
    },
    deaf: {
      level: 2,
      breaks: detachedFromBridge("test6"),
      symptom: "Nobody reaches test6, although its eth0 is up.",
      shows: { at: "test6", check: "4.2-reach", finding: "cable-unplugged" },
      hints: [
        "Capture between test5 and test6: where do packets end?",
        "List the ports of docker0.",
      ],
      teaches:
        "The host's end of the veth pair must be a port of the bridge. The engine does not notice if it leaves.",
    },
    stranger: {
      level: 3,
      breaks: withOtherObject("bridge-net", ({ device }) =>
        detachedFromBridge("test6", device.name),
      ),
      symptom: "test6 hears the broadcasts of peer5, but not those of test5.",
      shows: { at: "test6", check: "4.2-reach", finding: "cable-elsewhere" },
      hints: [
        "docker inspect shows the engine's records, not the kernel's.",
        "Which bridge is the master of test6's veth peer?",
      ],
      teaches: "The bridge decides who is a neighbour, whatever the addresses are.",
    },
    blackout: {
      level: 1,
      breaks: withUnreachableRoute("bridge-net", ownInterfaceDown),
      symptom: "peer5 and peer6 reach nothing; test5 and test6 are fine.",
      shows: { at: "peer5", check: "4.3-ping-peer5", finding: "interface-down" },
      hints: ["What do the two have in common?", "List the host's bridges with their states."],
      teaches:
        "Each user-defined network is a bridge of its own, and forwards only while it is up.",
    },
    island: {
      level: 2,
      breaks: withUnreachableRoute("bridge-net", readdressed),
      symptom: "peer5 reaches peer6, and neither reaches the outside host.",
      shows: { at: "peer5", check: "4.3-ping-peer5", finding: "address-missing" },
      hints: [
        "Which address does peer5 ask for by ARP?",
        "Compare its default route with the addresses of the host.",
      ],
      teaches:
        "A bridge switches without an address. Its address makes the host the containers' router.",
    },
    homebound: {
      level: 2,
      breaks: noDefaultRoute("test5"),
      symptom: "test5 reaches test6, but only test6 reaches the outside host.",
      shows: { at: "test5", check: "4.3-ping-test5", finding: "route-missing" },
      hints: ["No packet leaves test5.", "Compare ip route in both containers."],
      teaches:
        "Addresses outside the subnet need a route. The engine adds the default route at the start.",
    },
    "one-way": {
      level: 3,
      breaks: insertedFirewallRule(
        "bridge-net",
        ({ subnet }) => `nat POSTROUTING -s ${subnet} -j RETURN`,
      ),
      symptom: "Pings from peer5 arrive at the outside host, and no reply comes.",
      shows: { at: "peer5", check: "4.3-ping-peer5", finding: "firewall-rule" },
      hints: [
        "Capture from peer5 and from test5, and compare the source addresses.",
        "Read the POSTROUTING chain of the nat table from the top.",
      ],
      teaches:
        "The outside has no route to a container. MASQUERADE lends it the address of the host.",
    },
    leak: {
      level: 3,
      breaks: insertedFirewallRule(
        "bridge-net",
        ({ subnet }) => `filter DOCKER-USER -p icmp -m conntrack --ctorigdst ${subnet} -j ACCEPT`,
      ),
      symptom: "test5 can ping peer5, which is on another network.",
      shows: { at: "peer5", check: "4.2-apart", finding: "firewall-rule" },
      hints: [
        "The host has routes to both. What keeps them apart?",
        "One chain comes before Docker's own rules.",
      ],
      teaches: "Only firewall rules isolate bridges, and DOCKER-USER overrides them.",
    },
  },
  links: {
    forgotten: {
      level: 1,
      breaks: nameRemoved("test8", "test7"),
      symptom: "test8 reaches test7 by address, but not by name.",
      shows: { at: "test8", check: "5.1-name", finding: "hosts-file" },
      hints: ["docker0 has no name server.", "Read /etc/hosts in test8."],
      teaches: "A link is a line in /etc/hosts, which the engine writes at each start.",
    },
    impostor: {
      level: 2,
      breaks: nameAdded("peer8", "peer7"),
      symptom: "In peer8, ping peer7 works, but peer7 sees no packet.",
      shows: { at: "peer8", check: "5.1-network-name", finding: "hosts-file" },
      hints: ["Which address answers?", "The name server is not the first to be asked."],
      teaches: "/etc/hosts comes before Docker's name server.",
    },
    refused: {
      level: 2,
      breaks: insertedFirewallRule(
        "peer7",
        (peer7) => `filter DOCKER-USER -d ${addressOf(peer7)} -p tcp --dport 3306 -j REJECT`,
      ),
      symptom: "peer8 can ping peer7, but cannot connect to peer7:3306.",
      shows: { at: "peer8", check: "5.3-network-service", finding: "firewall-rule" },
      hints: [
        "The service answers inside peer7.",
        "Frames between two ports of a bridge may pass the host's firewall.",
      ],
      teaches: "With br_netfilter, iptables also filters between containers of one network.",
    },
  },
  ports: {
    hanging: {
      level: 1,
      breaks: paused("web-unpublished"),
      symptom: "web-unpublished answers ping and accepts connections, but sends no page.",
      shows: { at: "web-unpublished", check: "6.1-http", finding: "container-paused" },
      hints: ["The kernel does both without nginx.", "Read its status in docker ps."],
      teaches: "Only a response from the program proves that a service is available.",
    },
    invisible: {
      level: 2,
      breaks: insertedFirewallRule(
        "web-unpublished",
        (web) => `filter OUTPUT -d ${addressOf(web)} -p icmp -j DROP`,
      ),
      symptom: "web-unpublished serves its page, but the host cannot ping it.",
      shows: { at: "web-unpublished", check: "6.1-ping", finding: "firewall-rule" },
      hints: [
        "Does the ping reach the bridge?",
        "The host's own packets pass OUTPUT, not FORWARD.",
      ],
      teaches: "A failed ping does not prove that a service is down.",
    },
    "dead-end": {
      level: 2,
      breaks: detachedFromBridge("web"),
      symptom: "The published port of web accepts connections, but no page comes.",
      shows: { at: "web", check: "6.2-http", finding: "cable-unplugged" },
      hints: [
        "Which process listens on that port?",
        "Try the container's address, and follow its veth pair.",
      ],
      teaches:
        "docker-proxy accepts the connection, and then needs the bridge to reach the container.",
    },
  },
  isolation: {
    visitor: {
      level: 1,
      breaks: extraInterface("test10"),
      symptom: "test10 is on the network none, and has more than a loopback.",
      shows: { at: "test10", check: "7.1-interfaces", finding: "interface-extra" },
      hints: [
        "docker inspect shows nothing unusual.",
        "nsenter runs the host's ip in a container's namespace.",
      ],
      teaches: "Root on the host can change any container's network without the engine.",
    },
    closed: {
      level: 2,
      breaks: insertedFirewallRule(
        "test11",
        (_, context) => `filter INPUT -i lo -p tcp --dport ${portOf(context, "test11")} -j REJECT`,
      ),
      symptom: "test11 listens on its port, and connections are refused.",
      shows: { at: "test11", check: "7.2-socket", finding: "firewall-rule" },
      hints: ["Its sockets are those of the host.", "Read the INPUT chain."],
      teaches:
        "On the host network, the host's own firewall applies. A published port would bypass it.",
    },
  },
  counter: {
    frozen: {
      level: 1,
      breaks: paused("redis"),
      symptom: "The counter sends no greeting, although flask-redis can ping redis.",
      shows: { at: "flask-redis", check: "8.2-greeting", finding: "container-paused" },
      hints: ["Each visit waits for the back end.", "Ask redis itself, with redis-cli."],
      teaches: "A fault in the back end shows up at the front end.",
    },
    nameless: {
      level: 3,
      breaks: loopbackDown("flask-redis"),
      symptom: "flask-redis reaches redis by address, but resolves no name.",
      shows: { at: "flask-redis", check: "8.3-dns", finding: "interface-down" },
      hints: ["Read /etc/resolv.conf in flask-redis.", "Which interface leads to that address?"],
      teaches: "Docker's name server listens on 127.0.0.11, on the container's own loopback.",
    },
    stale: {
      level: 3,
      breaks: wrongNeighbour("flask-redis", "redis"),
      symptom: "The host reaches redis and flask-redis, but they do not reach each other.",
      shows: { at: "flask-redis", check: "8.3-ping", finding: "neighbour-fixed" },
      hints: [
        "The name resolves to the right address.",
        "Compare the ARP tables of the host and of flask-redis.",
      ],
      teaches: "Each network namespace has an ARP table of its own.",
    },
  },
  overlay: {
    amnesia: {
      level: 1,
      breaks: memberStopped("test13"),
      symptom: "Running containers reach each other, but the cluster store is unhealthy.",
      shows: { at: "test13", check: "9.3-health-*", finding: "etcd-stopped" },
      hints: [
        "Ask etcdctl for the health of the cluster.",
        "Which units run on the host of test13?",
      ],
      teaches:
        "Packets do not need etcd. Every change of a network does, and two members tolerate no failure.",
    },
    wall: {
      level: 2,
      breaks: insertedFirewallRule(
        "test13",
        (_, context) =>
          `filter INPUT -s ${hostAddressOf(context, "test12")} -p udp --dport ${PORTS.vxlan} -j DROP`,
      ),
      symptom: "test12 resolves test13, but gets no reply. Their hosts reach each other.",
      shows: { at: "test12", check: "9.8-name-test12", finding: "firewall-rule" },
      hints: [
        "Capture between the two: which hop is the last?",
        "To the second host, the ping is a UDP packet.",
      ],
      teaches:
        "An overlay needs UDP port 4789 between its hosts. Names take a different path, so they still work.",
    },
    "cut-off": {
      level: 3,
      breaks: tunnelUnplugged("demo"),
      symptom: "test12 does not reach test13, and no VXLAN packet leaves its host.",
      shows: { at: "test12", check: "9.8-name-test12", finding: "tunnel-unplugged" },
      hints: [
        "The network has a namespace of its own, in /var/run/docker/netns.",
        "List the ports of br0 there.",
      ],
      teaches: "On each host an overlay is a bridge, and the tunnel is one of its ports.",
    },
  },
};

export const DRILLS: readonly Drill[] = Object.entries(BY_LAB).flatMap(([lab, drills]) =>
  Object.entries(drills)
    .map(([name, drill]) => ({ name, lab, ...drill }))
    .sort((a, b) => a.level - b.level),
);

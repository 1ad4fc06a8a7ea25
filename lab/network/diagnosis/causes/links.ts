import { reachableRulesIn } from "../../../../components/host/index.ts";
import { type Finding, problem, type Shell, sh } from "../../../../components/internal/index.ts";
import { firewallIn } from "../../../hosts/firewall/read.ts";
import { commandIn, readIn, sysctlIn } from "../../../hosts/netns.ts";
import { VXLAN_BYTES } from "../../../hosts/overlayFacts.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import { bridgePortsIn, fdbIn, neighboursIn } from "../../../hosts/tables.ts";
import { interfaceDown } from "../../faults/interfaceDown.ts";
import { firewallTraversalsOf, packetsAt } from "../../trace/firewall.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { type Hop, interfacePhrase, type Path } from "../../trace/path.ts";
import { endPortIsolationAdvice } from "../exposingFixes.ts";
import { sysctlAdvice } from "../lasting.ts";

// Finds link-level causes of packet loss: interfaces that are down, MTU mismatches, wrong ARP or
// FDB entries, and interface settings that drop frames.

const linkSetCommand = ({ netns, device }: Hop, setting: Shell): Shell =>
  commandIn(netns, sh`ip link set dev ${device.name} ${setting}`);

export const downLinks = (hops: readonly Hop[]): Finding[] =>
  hops
    .filter(({ device }) => device.state === "down")
    .map((hop) =>
      interfaceDown({
        role: "hop",
        name: hop.device.name,
        netns: hop.netns,
        label: interfacePhrase(hop),
      }),
    );

const mtuOf = (hop: Hop): number =>
  (hop.device.link.mtu ?? Number.POSITIVE_INFINITY) - (hop.isTunnelled ? VXLAN_BYTES : 0);

/**
 * Splits a path's hops into links, where a link runs from one route lookup to the next. The hops of
 * a tunnel count as part of the link that the tunnel carries.
 */
function linksOf(hops: readonly Hop[]): Hop[][] {
  const starts: number[] = [];
  for (const [index, { route, isTunnelled }] of hops.entries()) {
    if (route && !isTunnelled) starts.push(index);
  }
  return starts.map((start, index) => hops.slice(start, starts[index + 1]));
}

/**
 * Returns the packet size for the ping that tests the MTU, normally the sender's MTU. If the path
 * is a single link, no router can report a smaller MTU, so returns the largest MTU on that link.
 */
export function fullSizeProbeBytes({ hops }: Path): number {
  const counted =
    linksOf(hops).length === 1 ? hops.filter(({ isTunnelled }) => !isTunnelled) : hops.slice(0, 1);
  return Math.max(...counted.map(mtuOf));
}

/**
 * Returns the smallest MTU on a routed path, if that MTU is below the MTU of both endpoints. The
 * endpoints then negotiate packets that are too large, and need ICMP to discover the limit.
 */
export function bottleneckOf(path: Path): number | undefined {
  const plain = path.hops.filter(({ isTunnelled }) => !isTunnelled);
  const routed = linksOf(plain).slice(1).flat();
  const ends = [fullSizeProbeBytes(path)];
  if (path.ending === "delivered") ends.push(...plain.slice(-1).map(mtuOf));
  const smallest = Math.min(...routed.map(mtuOf));
  return smallest < Math.min(...ends) ? smallest : undefined;
}

/**
 * Reports an MTU bottleneck on a path, unless a firewall rule on the path clamps the TCP MSS, which
 * makes the bottleneck harmless.
 */
export async function bottleneckFaults(graph: NamespaceGraph, path: Path): Promise<Finding[]> {
  const [sender] = path.hops;
  if (!sender || bottleneckOf(path) === undefined) return [];
  for (const passage of firewallTraversalsOf(path)) {
    const firewall = await firewallIn(passage.netns);
    if (!firewall) return [];
    const reached = firewall.chains
      .filter(({ hook = "" }) => passage.hooks.includes(hook))
      .flatMap((base) => [
        ...reachableRulesIn(firewall, base, { ...packetsAt(base, passage), protocol: ["tcp"] })
          .rules,
      ]);
    if (reached.some(({ target, text }) => target === "TCPMSS" || text.includes("maxseg size set")))
      return [];
  }
  const found = await smallMtuFaults(graph, path.hops, sender, fullSizeProbeBytes(path));
  return found.map((each) => ({
    ...each,
    what: `${each.what}; downloads hang unless the next router reports the limit with ICMP`,
  }));
}

/**
 * Reports the interface with the smallest MTU, if packets of `size` bytes do not fit. On a tie, a
 * port is reported instead of its bridge, because a bridge inherits the MTU of its ports.
 */
export async function smallMtuFaults(
  graph: NamespaceGraph,
  hops: readonly Hop[],
  sender: Hop,
  size: number,
): Promise<Finding[]> {
  const isBridge = ({ device }: Hop) => device.kind === "bridge";
  const byMtu = (a: Hop, b: Hop) => mtuOf(a) - mtuOf(b);
  const portsFirst = (a: Hop, b: Hop) => Number(isBridge(a)) - Number(isBridge(b));
  const tooSmall = hops.filter((each) => mtuOf(each) < size);
  const [hop] = tooSmall.sort((a, b) => byMtu(a, b) || portsFirst(a, b));
  if (!hop) return [];
  const needed = size + (hop.isTunnelled ? VXLAN_BYTES : 0);
  const what =
    `${interfacePhrase(hop)} has the MTU ${hop.device.link.mtu}, ` +
    `too small for packets of ${needed} bytes`;
  const peer = await graph.peerOf(hop);
  if (isBridge(hop) || (peer?.device.link.mtu ?? 0) >= needed)
    return [problem("mtu", what, linkSetCommand(hop, sh`mtu ${needed}`))];
  // The interface with the small MTU has no veth peer that accepts the larger packets, so raising
  // its MTU would not help. The fix lowers the sender's MTU instead.
  const caution =
    "to keep the setting, create the network with " +
    `--opt com.docker.network.driver.mtu=${mtuOf(hop)}`;
  return [problem("mtu", what, { fix: linkSetCommand(sender, sh`mtu ${mtuOf(hop)}`), caution })];
}

/**
 * Reports ARP and bridge FDB entries that send frames somewhere other than the interface that owns
 * the address.
 */
export async function wrongArpOrFdbFaults(hops: readonly Hop[]): Promise<Finding[]> {
  const found = linksOf(hops).map(async (link): Promise<Finding[]> => {
    const first = link[0];
    const owner = link.at(-1);
    if (!first || owner?.direction !== "in" || owner.device.master !== undefined) return [];
    const { netns, device, nextHop } = first;
    const { mac } = owner.device.link;
    const entry = (await neighboursIn(netns)).find(
      ({ dst, dev }) => dst === nextHop && dev === device.name,
    );
    if (entry?.lladdr === undefined || entry.lladdr === mac)
      return (await Promise.all(link.map((hop) => wrongPort(hop, mac)))).flat();
    const what = `${netns.name} has an ARP entry that sends to ${entry.lladdr}, but ${nextHop} is ${mac}`;
    const id = entry.state.includes("PERMANENT") ? "neighbour-fixed" : "neighbour-wrong";
    return [problem(id, what, commandIn(netns, sh`ip neigh del ${entry.dst} dev ${device.name}`))];
  });
  return (await Promise.all(found)).flat();
}

async function wrongPort(
  { netns, device, direction, isTunnelled }: Hop,
  wanted: string,
): Promise<Finding[]> {
  if (direction !== "out" || device.master === undefined || isTunnelled) return [];
  const entry = (await ignoreProbeError(fdbIn(netns)))?.find(
    ({ mac, master }) => mac === wanted && master === device.master,
  );
  if (entry?.ifname === undefined || entry.ifname === device.name) return [];
  const what =
    `${device.master} sends frames for ${wanted} to its port ${entry.ifname}, ` +
    `but that address is behind ${device.name}`;
  return [
    problem(
      "bridge-entry",
      what,
      commandIn(netns, sh`bridge fdb del ${wanted} dev ${entry.ifname} master`),
    ),
  ];
}

/**
 * Reports an interface setting that drops frames: a bridge port that is isolated or not forwarding,
 * or a tc queue that has dropped packets.
 */
export async function blockingSettings(hop: Hop): Promise<Finding[]> {
  const { netns, device } = hop;
  const dev = sh`dev ${device.name}`;
  const port =
    device.master === undefined
      ? undefined
      : (await ignoreProbeError(bridgePortsIn(netns)))?.find(
          ({ ifname }) => ifname === device.name,
        );
  const queues = (await readIn(netns, "tc", "-s", "qdisc", "show", "dev", device.name)) ?? "";
  const [, queue] = /^qdisc (\S+) (?!0:).*\n.*\(dropped [1-9]/m.exec(queues) ?? [];
  const fault = (id: string, what: string, fix: Shell) => [
    problem(id, `${interfacePhrase(hop)} ${what}`, commandIn(netns, fix)),
  ];
  if (port?.state !== undefined && port.state !== "forwarding")
    return fault(
      "bridge-port",
      `is a bridge port in the state ${port.state}`,
      sh`bridge link set ${dev} state 3`,
    );
  if (port?.isolated)
    return [
      problem(
        "bridge-port",
        `${interfacePhrase(hop)} is an isolated bridge port`,
        endPortIsolationAdvice(hop),
      ),
    ];
  if (queue === undefined) return [];
  return fault(
    "queue-drops",
    `has a ${queue} queue that drops packets`,
    sh`tc qdisc del ${dev} ${["ingress", "clsact"].includes(queue) ? queue : "root"}`,
  );
}

export async function ignoredPings({ at, ending, flow }: Path): Promise<Finding[]> {
  if (
    ending !== "delivered" ||
    flow.protocol !== "icmp" ||
    (await sysctlIn(at, "icmp_echo_ignore_all")) !== "1"
  )
    return [];
  return [
    problem(
      "ping-ignored",
      `${at.name} is set to ignore pings`,
      sysctlAdvice(at, "net.ipv4.icmp_echo_ignore_all", "0"),
    ),
  ];
}

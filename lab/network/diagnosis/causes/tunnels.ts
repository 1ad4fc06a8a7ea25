import {
  type Finding,
  isInside,
  markAsDeliberate,
  networkOf,
  PRIVATE,
  problem,
} from "../../../../components/internal/index.ts";
import { firewallIn } from "../../../hosts/firewall/read.ts";
import { isVpn } from "../../../hosts/interfaces.ts";
import { type Netns, sysctlIn } from "../../../hosts/netns.ts";
import { lookUpRoute } from "../../../hosts/routeLookup.ts";
import { nearestAddress } from "../../trace/ends.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { interfacePhrase, type Path } from "../../trace/path.ts";
import { probeTimeoutSecOf, type TracedProbe } from "../experiment.ts";
import { bypassTunnelAdvice } from "../exposingFixes.ts";
import { interfacesOnSubnetOf } from "./routes.ts";

/**
 * Reports a container that cannot reach a machine on the LAN because the container routes those
 * packets into its VPN tunnel. Reports nothing unless the same probe succeeds from the host.
 */
export async function lanBehindTunnel(
  graph: NamespaceGraph,
  { request, probe }: TracedProbe,
): Promise<Finding[]> {
  const tunnel = request.hops.findLast(({ route }) => route);
  if (tunnel?.netns.kind !== "container" || !isVpn(tunnel.device)) return [];
  const { destination } = tunnel.flow;
  const { root } = await graph.hostNamespaces(tunnel.netns.host);
  const lan = lanOf(root, destination);
  const gateway = await nearestAddress(graph, tunnel.netns, root);
  const [device] = gateway === undefined ? [] : interfacesOnSubnetOf(tunnel.netns, gateway);
  if (lan === undefined || gateway === undefined || !device) return [];
  if (!(await probe.send(root, probeTimeoutSecOf(graph))).ok) return [];

  // Without fibmatch, the kernel names the destination instead of the route's prefix.
  const matched = await lookUpRoute(tunnel.netns, `fibmatch ${destination}`);
  const isSameRoute = "dst" in matched && matched.dev === tunnel.device.name;
  const what =
    `${isSameRoute ? `the route ${matched.dst}` : "a routing rule"} sends packets for ${destination} into ` +
    `${interfacePhrase(tunnel)}; ${root.name} reaches that address without the tunnel`;
  const route = { destination: lan, gateway, device: device.name, table: tunnel.route?.table };
  return [markAsDeliberate(problem("route-tunnel", what, bypassTunnelAdvice(tunnel, route)))];
}

/**
 * Returns the LAN destination for a route that bypasses a container's VPN: the host's subnet that
 * contains `address`, or else `address` itself if it is private. Returns undefined for any other
 * address, because a probe to a public address must never bypass the VPN.
 */
function lanOf({ interfaces }: Netns, address: string): string | undefined {
  const subnets = interfaces.flatMap(({ addresses }) => addresses.map(networkOf));
  const isPrivate = PRIVATE.some((range) => isInside(range, address));
  return subnets.find((subnet) => isInside(subnet, address)) ?? (isPrivate ? address : undefined);
}

/**
 * Returns a `Not tested` note for each container on a path that forwards packets for other
 * machines, as a VPN server does.
 */
export async function forwardedTraffic({ hops }: Path): Promise<string[]> {
  const containers = new Set(
    hops.map(({ netns }) => netns).filter(({ kind }) => kind === "container"),
  );
  const notes: string[] = [];
  for (const netns of containers) {
    if (await forwards(netns)) notes.push(`traffic that ${netns.name} forwards for others`);
  }
  return notes;
}

/**
 * True if a namespace has forwarding enabled and also a MASQUERADE rule or a VPN interface. Most
 * containers inherit ip_forward=1 from their host, so that setting alone proves nothing.
 */
async function forwards(netns: Netns): Promise<boolean> {
  const masquerades = (await firewallIn(netns))?.rules.some(
    ({ target }) => target === "MASQUERADE",
  );
  if (!masquerades && !netns.interfaces.some(isVpn)) return false;
  return (await sysctlIn(netns, "ip_forward")) === "1";
}

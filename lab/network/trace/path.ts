import type { Firewall, PacketProperties, Rule } from "../../../components/host/index.ts";
import type { Netns } from "../../hosts/netns.ts";
import type { Route } from "../../hosts/routeLookup.ts";
import type { Nic } from "./namespaceGraph.ts";

export interface Flow {
  readonly protocol: "icmp" | "tcp" | "udp";
  /** The packet's source address. Undefined until the first route lookup chooses the address. */
  readonly source?: string | undefined;
  readonly destination: string;
  readonly port?: number | undefined;
  /**
   * True for the connection that docker-proxy opens to a container on behalf of a published port's
   * client.
   */
  readonly isProxied?: boolean | undefined;
}

export const flowOf = (destination: string, { port, protocol }: Partial<Flow> = {}): Flow => ({
  protocol: port === undefined ? "icmp" : (protocol ?? "tcp"),
  destination,
  port,
});

export const flowInWords = ({ protocol, port, source, destination }: Flow): string =>
  `${protocol}${port ? `/${port}` : ""} from ${source} to ${destination}`;

/**
 * True if `address` is a loopback address. 0.0.0.0 counts, because Linux sends packets for 0.0.0.0
 * to the loopback.
 */
export const isLoopback = (address: string): boolean => /^(127\.|::1$|0\.0\.0\.0$)/.test(address);

/** One network interface on a packet's path. */
export interface Hop extends Nic {
  /**
   * The packet's direction through the interface. `across` means that a bridge or parent interface
   * only switches the frame.
   */
  readonly direction: "in" | "out" | "across";
  /**
   * The packet's protocol and addresses at this hop. Inside a tunnel, describes the outer packet.
   */
  readonly flow: Flow;
  /** The IP address that ARP resolves on this hop's link: the gateway, or else the destination. */
  readonly nextHop: string;
  /** The route that selected this interface. Set only on the first hop after a route lookup. */
  readonly route?: Route;
  readonly isTunnelled?: boolean;
  /**
   * Descriptions of the kernel's route, ARP, FDB and NAT entries that lead the packet to this hop.
   */
  readonly entries: readonly string[];
}

/**
 * How a traced path ends:
 * - `delivered`: the packet reaches a namespace that has the destination address
 * - `leaves`: the last hop leads to a network that cannot be inspected
 * - `no-route`: a route lookup fails
 * - `no-neighbour`: nothing on the last link has the next hop's address
 * - `loop`: the packet enters the same interface twice
 */
export type PathOutcome = "delivered" | "leaves" | "no-route" | "no-neighbour" | "loop";

/**
 * The path that a packet would take according to the kernels' routing, bridge and NAT tables. Only
 * a probe shows whether the links and firewalls really let the packet through.
 */
export interface Path {
  readonly hops: readonly Hop[];
  readonly ending: PathOutcome;
  /**
   * Where the path ends: `at` is the last network namespace that routes the packet, and `flow`
   * holds the packet's protocol, addresses and port in that namespace.
   */
  readonly at: Netns;
  readonly flow: Flow;
  /** The kernel's error message, if the path ends in a failed route lookup. */
  readonly error?: string;
  /** The NAT translations applied to the packet. Connection tracking reverses them for replies. */
  readonly translations: readonly Translation[];
}

export interface NatTranslation {
  readonly firewall: Firewall;
  readonly hook: "prerouting" | "output" | "postrouting";
  /** What was known about the packet when the rule matched. */
  readonly packets: PacketProperties;
  readonly rule: Rule;
  /**
   * The address that the NAT rule translates to. Undefined for MASQUERADE and REDIRECT, which use
   * the interface's address.
   */
  readonly address: string | undefined;
  readonly port: number | undefined;
}

export interface Translation {
  readonly netns: Netns;
  readonly before: Flow;
  readonly after: Flow;
  /** The destination NAT rule that has matched, if any. */
  readonly dnat?: NatTranslation | undefined;
}

const ownerOf = ({ kind, name, host }: Netns): string =>
  kind === "network" && host.on !== undefined ? `${name}@${host.on}` : name;

/** Formats an interface for a list of hops, such as `web eth0`. */
export const interfaceLabel = ({ netns, device }: Nic): string =>
  `${ownerOf(netns)} ${device.name}`;

/** Formats an interface for use in a sentence, such as `eth0 of web`. */
export const interfacePhrase = ({ netns, device }: Nic): string =>
  `${device.name} of ${ownerOf(netns)}`;

/**
 * Describes why a path ends before its destination. Returns undefined if the packet is delivered.
 */
export function describePathEnding({ ending, hops, at, flow, error }: Path): string | undefined {
  const last = hops.at(-1);
  if (ending === "delivered") return undefined;
  if (ending === "no-route" || !last)
    return `${at.name} has no route to ${flow.destination} (${error})`;
  if (ending === "no-neighbour")
    return `nothing behind ${interfacePhrase(last)} has the address ${last.nextHop}`;
  return ending === "loop"
    ? `the routes to ${flow.destination} form a loop through ${at.name}`
    : `the path to ${flow.destination} leaves by ${interfacePhrase(last)}`;
}

/** Splits a path's hops into groups of consecutive hops in the same network namespace. */
export function visitsOf(hops: readonly Hop[]): Hop[][] {
  const visits: Hop[][] = [];
  for (const hop of hops) {
    const current = visits.at(-1);
    if (current?.[0]?.netns === hop.netns) current.push(hop);
    else visits.push([hop]);
  }
  return visits;
}

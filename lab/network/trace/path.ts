import type { Netns } from "../../hosts/netns.ts";
import type { Route } from "../../hosts/routeLookup.ts";
import type { Nic } from "./namespaceGraph.ts";

export interface Flow {
  readonly protocol: "icmp" | "tcp" | "udp";
  /** Undefined until the first route lookup has chosen it. */
  readonly source?: string | undefined;
  readonly destination: string;
  readonly port?: number | undefined;
  /** Set for the connection that docker-proxy opens for the client of a published port. */
  readonly isProxied?: boolean | undefined;
}

export const flowInWords = ({ protocol, port, source, destination }: Flow): string =>
  `${protocol}${port ? `/${port}` : ""} from ${source} to ${destination}`;

/** The kernel also takes 0.0.0.0 for the loopback. */
export const isLoopback = (address: string): boolean => /^(127\.|::1$|0\.0\.0\.0$)/.test(address);

/** An interface that a packet passes. */
export interface Hop extends Nic {
  /** `across`: a bridge or parent that only switches the frame. */
  readonly direction: "in" | "out" | "across";
  /** The packet at this point; in a tunnel, the outer one. */
  readonly flow: Flow;
  /** The address that ARP asks for on this link. */
  readonly nextHop: string;
  /** On the first hop after a route lookup. */
  readonly route?: Route;
  readonly isTunnelled?: boolean;
  /** The kernel's entries that lead here. */
  readonly entries: readonly string[];
}

/**
 * - `delivered`: a namespace has the destination address
 * - `leaves`: the last hop leads out of sight
 * - `no-route`: a route lookup fails
 * - `no-neighbour`: nothing on the last link has the next hop's address
 * - `loop`: it enters the same interface again
 */
export type PathOutcome = "delivered" | "leaves" | "no-route" | "no-neighbour" | "loop";

/**
 * Where the kernels' tables send a packet. Only a probe shows whether links and firewalls let it
 * pass.
 */
export interface Path {
  readonly hops: readonly Hop[];
  readonly ending: PathOutcome;
  /** The last namespace that routes it, and the packet there. */
  readonly at: Netns;
  readonly flow: Flow;
  /** The kernel's error message for a failed lookup. */
  readonly error?: string;
  /** What NAT has changed, which connection tracking undoes for replies. */
  readonly translations: readonly {
    readonly netns: Netns;
    readonly before: Flow;
    readonly after: Flow;
  }[];
}

const ownerOf = ({ kind, name, host }: Netns): string =>
  kind === "network" && host.on !== undefined ? `${name}@${host.on}` : name;

/** For a list of hops: `web eth0`. */
export const labelOf = ({ netns, device }: Nic): string => `${ownerOf(netns)} ${device.name}`;

/** For a sentence: `eth0 of web`. */
export const nameOf = ({ netns, device }: Nic): string => `${device.name} of ${ownerOf(netns)}`;

/** Why a path is not delivered; undefined if it is. */
export function endingOf({ ending, hops, at, flow, error }: Path): string | undefined {
  const last = hops.at(-1);
  if (ending === "delivered") return undefined;
  if (ending === "no-route" || !last)
    return `${at.name} has no route to ${flow.destination} (${error})`;
  if (ending === "no-neighbour")
    return `nothing behind ${nameOf(last)} has the address ${last.nextHop}`;
  return ending === "loop"
    ? `the routes to ${flow.destination} form a loop through ${at.name}`
    : `the path to ${flow.destination} leaves by ${nameOf(last)}`;
}

/** The hops of each visit to a namespace. */
export function visitsOf(hops: readonly Hop[]): Hop[][] {
  const visits: Hop[][] = [];
  for (const hop of hops) {
    const current = visits.at(-1);
    if (current?.[0]?.netns === hop.netns) current.push(hop);
    else visits.push([hop]);
  }
  return visits;
}

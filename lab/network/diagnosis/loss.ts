import type { Interface } from "../../hosts/interfaces.ts";
import type { Packet } from "../capture/decode.ts";
import { type Hop, nameOf, type Path } from "../trace/path.ts";

export type PacketsByInterface = ReadonlyMap<Interface, Packet[]>;

/** Where a probe disappears. */
export interface Loss {
  /** Whether the request has arrived. */
  readonly isReply: boolean;
  /** Whether it waits for an answer to ARP, whose request `last` and `next` then describe. */
  readonly isArp: boolean;
  /** The last hop that saw it, and the first that should have. */
  readonly last: Hop | undefined;
  readonly next: Hop | undefined;
  /** These two, and the bridges between them. */
  readonly around: readonly Hop[];
}

const SUMMARIES = {
  icmp: [/echo request/, /echo reply/],
  tcp: [/^TCP SYN$/, /^TCP SYN ACK$/],
  udp: [/^UDP/, /^UDP/],
} as const;

export function lossIn(
  request: Path,
  reply: Path | undefined,
  sightings: PacketsByInterface,
): Loss {
  const hops = [...request.hops, ...(reply?.hops ?? [])];
  const flows = request.hops.flatMap(({ flow, isTunnelled }) => (isTunnelled ? [] : flow));
  const [asking, answering] = SUMMARIES[flows[0]?.protocol ?? "icmp"];
  // NAT may come before or after a capture, so either form of each end counts.
  const isBetween = (client: Packet["source"], server: Packet["source"]) =>
    flows.some(({ source }) => source === client.address) &&
    [...flows, request.flow].some(
      ({ destination, port }) => destination === server.address && port === server.port,
    );
  const isRequest = ({ summary, source, destination }: Packet) =>
    asking.test(summary) && isBetween(source, destination);
  const isReply = ({ summary, source, destination }: Packet) =>
    answering.test(summary) && isBetween(destination, source);
  const saw = ({ device, direction }: Hop, test: (packet: Packet) => boolean) =>
    direction !== "across" && (sightings.get(device) ?? []).some(test);

  const reached = hops.findLastIndex((hop, index) =>
    saw(hop, index < request.hops.length ? isRequest : isReply),
  );
  const waiting = hops[reached + 1];
  const asks = ({ summary }: Packet) => summary === `ARP who has ${waiting?.nextHop}?`;
  const tells = ({ summary }: Packet) => summary.startsWith(`ARP ${waiting?.nextHop} is at`);
  const isArp = waiting?.route !== undefined && saw(waiting, asks) && !saw(waiting, tells);
  const nextLink = hops.findIndex(({ route }, index) => index > reached + 1 && route);
  const link = isArp && nextLink > 0 ? hops.slice(0, nextLink) : hops;
  const last = isArp ? link.findLastIndex((hop) => saw(hop, asks)) : reached;
  const next = link.findIndex(({ direction }, index) => index > last && direction !== "across");
  return {
    isReply: last >= request.hops.length,
    isArp,
    last: link[last],
    next: link[next],
    around: link.slice(Math.max(last, 0), next < 0 ? undefined : next + 1),
  };
}

export function describeLoss({ isReply, isArp, last, next }: Loss): string {
  const packet = isArp
    ? `the ARP request for ${last?.nextHop}`
    : isReply
      ? "the reply"
      : "the request";
  if (!last) return `${packet} does not reach ${next ? nameOf(next) : "any interface"}`;
  if (next && next.device !== last.device)
    return `${packet} reaches ${nameOf(last)}, but not ${nameOf(next)}`;
  return `${packet} reaches ${nameOf(last)}, and ${isReply && !isArp ? "gets no further" : "no reply comes"}`;
}

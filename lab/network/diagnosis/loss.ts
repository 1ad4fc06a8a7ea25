import type { Interface } from "../../hosts/interfaces.ts";
import type { Packet } from "../capture/decode.ts";
import { type Hop, interfacePhrase, type Path } from "../trace/path.ts";

export type PacketsByInterface = ReadonlyMap<Interface, Packet[]>;

/** The place on a path where a probe was lost, according to packet captures. */
export interface Loss {
  /** True if the reply was lost, false if the request was lost. */
  readonly isReply: boolean;
  /**
   * True if the probe is stuck waiting for an ARP reply. The hops in the fields `last` and `next`
   * then show where the ARP request was lost, instead of the probe itself.
   */
  readonly isArp: boolean;
  /**
   * The lost packet disappeared between two hops: `last` is the last hop that captured the packet,
   * and `next` is the first hop that did not.
   */
  readonly last: Hop | undefined;
  readonly next: Hop | undefined;
  /**
   * The hops from the last one that captured the lost packet to the first one that did not,
   * including the bridges between them.
   */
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
  const flows = request.hops.filter(({ isTunnelled }) => !isTunnelled).map(({ flow }) => flow);
  const [asking, answering] = SUMMARIES[flows[0]?.protocol ?? "icmp"];
  // A capture may see a packet before or after NAT, so accept both the original and the translated
  // addresses.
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
  let packet = isReply ? "the reply" : "the request";
  if (isArp) packet = `the ARP request for ${last?.nextHop}`;
  if (!last) return `${packet} does not reach ${next ? interfacePhrase(next) : "any interface"}`;
  if (next && next.device !== last.device)
    return `${packet} reaches ${interfacePhrase(last)}, but not ${interfacePhrase(next)}`;
  return (
    `${packet} reaches ${interfacePhrase(last)}, ` +
    `and ${isReply && !isArp ? "gets no further" : "no reply comes"}`
  );
}

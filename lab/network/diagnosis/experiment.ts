import type { Firewall } from "../../../components/host/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { currentFirewallIn } from "../../hosts/firewall/read.ts";
import type { Netns } from "../../hosts/netns.ts";
import { decode, type Packet } from "../capture/decode.ts";
import { startTcpdump } from "../capture/tcpdump.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { type Hop, interfaceLabel, type Path } from "../trace/path.ts";
import { traceReply } from "../trace/trace.ts";
import { type Loss, lossIn, type PacketsByInterface } from "./loss.ts";
import type { Probe, ProbeAnswer } from "./probes.ts";

/** The result of sending a failed probe again while capturing packets at every hop of its path. */
export interface TracedProbe {
  readonly probe: Probe;
  readonly answer: ProbeAnswer;
  readonly request: Path;
  /**
   * The path of the reply. Undefined if the request's path does not end in a namespace that can be
   * inspected.
   */
  readonly reply: Path | undefined;
  /**
   * The place on the path where the probe was lost. Undefined if packets could not be captured; the
   * field `unseen` then holds the reason.
   */
  readonly loss: Loss | undefined;
  readonly unseen: string | undefined;
  readonly firewalls: ReadonlyMap<Netns, { readonly before: Firewall; readonly after: Firewall }>;
}

export const probeTimeoutSecOf = ({ inventory }: NamespaceGraph): number =>
  Math.ceil(inventory.slowness);

export async function probeWithCapture(
  graph: NamespaceGraph,
  from: Netns,
  probe: Probe,
  request: Path,
): Promise<TracedProbe> {
  const reply = request.ending === "delivered" ? await traceReply(graph, request) : undefined;
  const hops = [...request.hops, ...(reply?.hops ?? [])];
  const places = [...new Set(hops.map(({ netns }) => netns))];
  const counters = () => Promise.all(places.map(currentFirewallIn));
  const watch = startWatching(graph, hops, probe);
  const measure = async () => {
    const [unseen, first] = await Promise.all([watch.ready, counters()]);
    // Double the probe's timeout if its path leaves the hosts that can be inspected, because an
    // external target may be distant or busy.
    const send = () =>
      probe.send(from, probeTimeoutSecOf(graph) * (request.ending === "leaves" ? 2 : 1));
    let answer = await send();
    if (
      !answer.ok &&
      unseen === undefined &&
      (await hasMissedArp(lossIn(request, reply, watch.sightings)))
    )
      answer = await send();
    return { unseen, first, answer, second: await counters() };
  };
  const { unseen, first, answer, second } = await measure().finally(watch.stop);
  const firewalls = new Map<Netns, { readonly before: Firewall; readonly after: Firewall }>();
  for (const [index, netns] of places.entries()) {
    const before = first[index];
    const after = second[index];
    if (before && after) firewalls.set(netns, { before, after });
  }
  const loss =
    unseen === undefined && hops.length > 0 ? lossIn(request, reply, watch.sightings) : undefined;
  return { probe, answer, request, reply, loss, unseen, firewalls };
}

/**
 * True if ARP for the next hop failed but the capture saw no ARP request, so the probe must be
 * repeated. After its last ARP request the kernel waits one second, and a probe in that second
 * sends no frame.
 */
async function hasMissedArp({ isArp, next }: Loss): Promise<boolean> {
  if (isArp || !next?.route || next.device.state !== "up") return false;
  const { netns, nextHop } = next;
  return Boolean(
    await netns.host.session.runOrUndefined([
      ...netns.enter,
      "ip",
      "neigh",
      "show",
      "to",
      nextHop,
      "nud",
      "failed",
    ]),
  );
}

/**
 * The frame size in bytes that tells ordinary pings from the large pings that test the MTU. An
 * ordinary ping is smaller than this size, even inside a tunnel, and every MTU is larger.
 */
const SMALL_FRAME = 200;

function startWatching({ inventory }: NamespaceGraph, hops: readonly Hop[], { flow, size }: Probe) {
  const isAllowed = hops.every(({ netns }) => netns.inode !== undefined);
  const watched = hops.filter(
    ({ direction, device }) => isAllowed && direction !== "across" && device.state !== "down",
  );
  const sightings: PacketsByInterface = new Map(watched.map(({ device }) => [device, []]));
  const isProbe = ({ protocol }: Packet, length: number) =>
    protocol !== "ICMP" || length > SMALL_FRAME === (size !== undefined);
  const listeners = [...new Map(watched.map((hop) => [hop.device, hop])).values()].map((hop) => {
    const { netns, device, isTunnelled } = hop;
    const plainFilter = flow.protocol === "tcp" ? "tcp[tcpflags] & tcp-syn != 0" : flow.protocol;
    const filter = isTunnelled ? "udp" : plainFilter;
    const tap = {
      name: interfaceLabel(hop),
      on: netns.host.on,
      enter: netns.enter,
      interface: device,
      isBrief: true,
    };
    return startTcpdump(
      tap,
      inventory.sshTo(tap.on),
      `arp or (${filter})`,
      ({ bytes, linkType }) => {
        const packet = decode(bytes, linkType, isTunnelled ? hop.flow.port : undefined);
        if (isProbe(packet, bytes.length)) sightings.get(device)?.push(packet);
      },
    );
  });
  /**
   * Resolves to undefined once tcpdump listens at every hop, or to the reason why capturing is
   * impossible.
   */
  const ready = Promise.all(
    listeners.map(({ listening, ended }) => Promise.race([listening, ended])),
  ).then(
    () => (isAllowed ? undefined : "where packets are lost: needs root"),
    (error) => {
      if (error instanceof LabError) return `where packets are lost: ${error.message}`;
      throw error;
    },
  );
  const stop = async () => {
    for (const each of listeners) each.stop();
    await Promise.allSettled(listeners.map(({ ended }) => ended));
  };
  return { sightings, ready, stop };
}

import { LabError } from "../../hosts/errors.ts";
import { currentFirewallIn } from "../../hosts/firewall/read.ts";
import type { Firewall } from "../../hosts/firewall/rules.ts";
import type { Netns } from "../../hosts/netns.ts";
import { decode, type Packet } from "../capture/decode.ts";
import { listen } from "../capture/tcpdump.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { type Hop, labelOf, type Path } from "../trace/path.ts";
import { traceReply } from "../trace/trace.ts";
import { type Loss, lossIn, type PacketsByInterface } from "./loss.ts";
import type { Probe, ProbeAnswer } from "./probes.ts";

/** A probe, sent again while every hop of its path is watched. */
export interface TracedProbe {
  readonly probe: Probe;
  readonly answer: ProbeAnswer;
  readonly request: Path;
  /** Undefined if the request is not delivered within sight. */
  readonly reply: Path | undefined;
  /** Undefined if the hops could not be watched; `unseen` then says why. */
  readonly loss: Loss | undefined;
  readonly unseen: string | undefined;
  readonly firewalls: ReadonlyMap<Netns, { readonly before: Firewall; readonly after: Firewall }>;
}

export const patienceOf = ({ inventory }: NamespaceGraph): number => Math.ceil(inventory.slowness);

export async function experiment(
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
    // A second try also gives a distant host, or a busy one, more time.
    const send = () => probe.send(from, patienceOf(graph) * (request.ending === "leaves" ? 2 : 1));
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
  const firewalls = new Map(
    places.flatMap((netns, index) => {
      const [before, after] = [first[index], second[index]];
      return before && after ? [[netns, { before, after }] as const] : [];
    }),
  );
  const loss =
    unseen === undefined && hops.length > 0 ? lossIn(request, reply, watch.sightings) : undefined;
  return { probe, answer, request, reply, loss, unseen, firewalls };
}

/**
 * After its last ARP request the kernel waits for a second, in which a probe causes no frame at
 * all.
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

/** Longer than an ordinary ping, also in a tunnel, and shorter than any MTU. */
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
    const kind = isTunnelled
      ? "udp"
      : flow.protocol === "tcp"
        ? "tcp[tcpflags] & tcp-syn != 0"
        : flow.protocol;
    const tap = {
      name: labelOf(hop),
      on: netns.host.on,
      enter: netns.enter,
      interface: device,
      isBrief: true,
    };
    return listen(tap, inventory.sshTo(tap.on), `arp or (${kind})`, ({ bytes, linkType }) => {
      const packet = decode(bytes, linkType);
      if (isProbe(packet, bytes.length)) sightings.get(device)?.push(packet);
    });
  });
  /** Why the hops cannot be watched; undefined once they are. */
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

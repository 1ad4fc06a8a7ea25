import type { Packet } from "./decode.ts";
import type { Frame } from "./pcap.ts";

export interface CapturePoint {
  /** The name of the interface's owner, followed by the interface's name: `test5 eth0`. */
  readonly name: string;
  /** The topology node id of the container, host or network that owns the interface. */
  readonly node: string;
}

export interface CapturedPacket {
  readonly place: CapturePoint;
  readonly frame: Frame;
  readonly packet: Packet;
}

/** All captures of one packet, in the order in which the packet passed the capture points. */
export interface Journey {
  readonly number: number;
  readonly sightings: readonly CapturedPacket[];
}

/** The interfaces on which one run of `lab capture` listens. */
export interface CapturePath<P extends CapturePoint = CapturePoint> {
  /** The capture points, ordered from the path's source to its destination. */
  readonly places: readonly P[];
  /**
   * The IP addresses along the path, from source to destination. Packets from or to any other
   * address are ignored. Undefined when capturing at a single object instead of along a path.
   */
  readonly addresses?: readonly string[] | undefined;
}

interface PendingJourney {
  readonly key: string;
  readonly since: number;
  readonly sightings: CapturedPacket[];
}

/**
 * Groups all captures of the same packet, taken on different interfaces, into one `Journey`. The
 * captures arrive from several tcpdump processes, in any order.
 */
export class Journeys {
  readonly #way: CapturePath;
  /** The packets whose captures are still being collected, oldest first. */
  readonly #open = new Set<PendingJourney>();
  readonly #byKey = new Map<string, PendingJourney[]>();
  #count = 0;

  constructor(way: CapturePath) {
    this.#way = way;
  }

  add(sighting: CapturedPacket, now: number): void {
    const { key, source, destination } = sighting.packet;
    if (
      [source, destination].some(({ address }) => this.#way.addresses?.includes(address) === false)
    )
      return;
    const alike = this.#byKey.get(key) ?? [];
    // If one interface captures the same bytes twice, the second capture is a new packet, such as a
    // repeated ARP request.
    const known = alike.find(({ sightings }) =>
      sightings.every(({ place }) => place !== sighting.place),
    );
    const open = known ?? { key, since: now, sightings: [] };
    open.sightings.push(sighting);
    if (!known) this.#byKey.set(key, [...alike, open]);
    this.#open.add(open);
  }

  /**
   * Removes and returns the journeys (each holds all captures of one packet) whose first capture
   * arrived before the given time.
   */
  take(before: number): Journey[] {
    const due = [...this.#open].filter(({ since }) => since < before);
    for (const open of due) {
      this.#open.delete(open);
      const alike = this.#byKey.get(open.key) ?? [];
      alike.shift();
      if (alike.length === 0) this.#byKey.delete(open.key);
    }
    const { places, addresses } = this.#way;
    return (
      due
        .map(({ sightings }) =>
          sightings.sort((a, b) => places.indexOf(a.place) - places.indexOf(b.place)),
        )
        // A tcpdump filter cannot match the contents of a VXLAN packet. Keep a tunnelled packet
        // only if it was also captured outside the tunnel, where the user's filter applied.
        .filter((sightings) => !addresses || sightings.some(({ packet }) => !packet.tunnel))
        .sort(([a], [b]) => (a?.frame.time ?? 0) - (b?.frame.time ?? 0))
        .map((sightings) => ({ number: ++this.#count, sightings: this.#inOrder(sightings) }))
    );
  }

  /**
   * Sorts the captures of one packet in the order in which the packet passed the interfaces. When
   * capturing along a path, the packet's source and destination show which way it travelled.
   * Timestamps are only a fallback, because two hosts' clocks differ by more than a hop takes.
   */
  #inOrder(sightings: readonly CapturedPacket[]): readonly CapturedPacket[] {
    const { addresses } = this.#way;
    const packet = sightings[0]?.packet;
    if (!addresses || !packet) return sightings.toSorted((a, b) => a.frame.time - b.frame.time);
    const isReturning =
      addresses.indexOf(packet.source.address) > addresses.indexOf(packet.destination.address);
    return isReturning ? sightings.toReversed() : sightings;
  }
}

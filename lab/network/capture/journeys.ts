import type { Packet } from "./decode.ts";
import type { Frame } from "./pcap.ts";

/** An interface at which packets are captured. */
export interface CapturePoint {
  /** Its object and its own name: `test5 eth0`. */
  readonly name: string;
  /** Id of that object in the topology. */
  readonly node: string;
}

export interface CapturedPacket {
  readonly place: CapturePoint;
  readonly frame: Frame;
  readonly packet: Packet;
}

/** One packet at each place that saw it, in the order in which it passed them. */
export interface Journey {
  readonly number: number;
  readonly sightings: readonly CapturedPacket[];
}

/** Where to capture. */
export interface CapturePath<P extends CapturePoint = CapturePoint> {
  /** From the first object to the second. */
  readonly places: readonly P[];
  /**
   * The addresses along it, in the same order; packets of others are left out. Undefined for a
   * single object.
   */
  readonly addresses?: readonly string[] | undefined;
}

interface Open {
  readonly key: string;
  readonly since: number;
  readonly sightings: CapturedPacket[];
}

/** Joins the sightings of each packet, which arrive from several processes in any order. */
export class Journeys {
  readonly #way: CapturePath;
  /** Oldest first. */
  readonly #open = new Set<Open>();
  readonly #byKey = new Map<string, Open[]>();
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
    // A place that sees the same bytes again sees another packet, such as a repeated ARP request.
    const known = alike.find(({ sightings }) =>
      sightings.every(({ place }) => place !== sighting.place),
    );
    const open = known ?? { key, since: now, sightings: [] };
    open.sightings.push(sighting);
    if (!known) this.#byKey.set(key, [...alike, open]);
    this.#open.add(open);
  }

  /** Removes and returns the journeys that began before that time. */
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
        // Filters cannot look into a tunnel, so it shows what has passed the filter elsewhere.
        .filter((sightings) => !addresses || sightings.some(({ packet }) => !packet.tunnel))
        .sort(([a], [b]) => (a?.frame.time ?? 0) - (b?.frame.time ?? 0))
        .map((sightings) => ({ number: ++this.#count, sightings: this.#inOrder(sightings) }))
    );
  }

  /**
   * Along a path, addresses give the direction: the clocks of two hosts differ by more than a hop
   * takes.
   */
  #inOrder(sightings: readonly CapturedPacket[]): readonly CapturedPacket[] {
    const [{ addresses }, packet] = [this.#way, sightings[0]?.packet];
    if (!addresses || !packet) return sightings.toSorted((a, b) => a.frame.time - b.frame.time);
    const returns =
      addresses.indexOf(packet.source.address) > addresses.indexOf(packet.destination.address);
    return returns ? sightings.toReversed() : sightings;
  }
}

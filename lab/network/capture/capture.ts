import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import type { Inventory } from "../inventory.ts";
import { decode } from "./decode.ts";
import { type CapturePath, type Journey, Journeys } from "./journeys.ts";
import type { Tap } from "./taps.ts";
import { listen } from "./tcpdump.ts";

/** Time for all sightings of a packet to arrive here. */
const GATHER_MS = 700;
const TICK_MS = 100;

export interface CaptureOptions {
  readonly filter: string | undefined;
  readonly signal: AbortSignal;
  /** Runs once every tap listens. The capture ends with it, or with the signal. */
  readonly during: () => Promise<unknown>;
  readonly show: (journey: Journey) => void;
  /**
   * Shows packets as they arrive. Otherwise they are shown at the end, so a host that reports late
   * cannot split a journey.
   */
  readonly isLive: boolean;
}

/** Captures at all taps at once. Returns the number of packets that kernels dropped. */
export async function capture(
  inventory: Inventory,
  way: CapturePath<Tap>,
  { filter, signal, during, show, isLive }: CaptureOptions,
): Promise<number> {
  const journeys = new Journeys(way);
  const gatherMs = GATHER_MS * inventory.slowness;
  let isOpen = false;
  const listeners = way.places.map((place) =>
    listen(place, inventory.sshTo(place.on), filter, (frame) => {
      // Until all listen, a packet would seem lost on its way.
      if (isOpen)
        journeys.add(
          { place, frame, packet: decode(frame.bytes, frame.linkType) },
          performance.now(),
        );
    }),
  );
  const ended = Promise.all(listeners.map((each) => each.ended));
  const work = async () => {
    await Promise.all(listeners.map((each) => each.listening));
    isOpen = true;
    await during();
    await setTimeout(gatherMs);
  };
  const showing = async () => {
    while (!isOver) {
      if (isLive) journeys.take(performance.now() - gatherMs).forEach(show);
      await setTimeout(TICK_MS);
    }
  };
  let isOver = signal.aborted;
  try {
    await Promise.race([ended, once(signal, "abort"), work(), showing()]);
  } finally {
    isOver = true;
    for (const { stop } of listeners) stop();
    await Promise.allSettled(listeners.map((each) => each.ended));
    journeys.take(Number.POSITIVE_INFINITY).forEach(show);
  }
  return (await ended).reduce((sum, dropped) => sum + dropped, 0);
}

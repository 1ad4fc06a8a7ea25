import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import type { Inventory } from "../inventory.ts";
import { decode } from "./decode.ts";
import { type CapturePath, type Journey, Journeys } from "./journeys.ts";
import type { Tap } from "./taps.ts";
import { startTcpdump } from "./tcpdump.ts";

/**
 * How long to wait after a packet's first capture for the other tcpdump processes to report the
 * same packet.
 */
const GATHER_MS = 700;
const TICK_MS = 100;

export interface CaptureOptions {
  readonly filter: string | undefined;
  readonly signal: AbortSignal;
  /**
   * Runs once tcpdump listens on every interface. The capture ends when this callback finishes or
   * `signal` aborts.
   */
  readonly during: () => Promise<unknown>;
  readonly show: (journey: Journey) => void;
  /**
   * True to show packets as they arrive. If false, all packets are shown when the capture ends, so
   * that a late report from one host's tcpdump cannot make one packet appear as two.
   */
  readonly isLive: boolean;
}

/**
 * Runs tcpdump on all interfaces of a capture path at once. Returns the total number of packets
 * that the kernels dropped before tcpdump could read them.
 */
export async function capture(
  inventory: Inventory,
  way: CapturePath<Tap>,
  { filter, signal, during, show, isLive }: CaptureOptions,
): Promise<number> {
  const journeys = new Journeys(way);
  const gatherMs = GATHER_MS * inventory.slowness;
  let isOpen = false;
  const listeners = way.places.map((place) =>
    startTcpdump(place, inventory.sshTo(place.on), filter, (frame) => {
      // Ignore frames until every tcpdump is listening. An earlier packet would be missed at some
      // interfaces and appear to be lost.
      if (isOpen)
        journeys.add(
          { place, frame, packet: decode(frame.bytes, frame.linkType, place.tunnelPort) },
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

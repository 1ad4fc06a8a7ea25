/**
 * New certificates for etcd are valid from this many seconds ago, because a host's clock may be
 * behind (certificates.sh).
 */
export const BACKDATED_SEC = 3_600;
const DAY_SEC = 86_400;

export const CLOCK_FIX =
  "compare date -u on both machines, and correct the wrong clock (Linux: timedatectl set-ntp true)";

/** The time on this machine, in seconds since 1970. */
export const nowSec = (): number => Date.now() / 1_000;

/**
 * Seconds by which a host's clock is at least ahead of this machine's; negative if it is behind.
 * The host has read `hostSec` at some moment between the question and the answer, so a slow
 * connection does not count as an offset.
 */
export function clockOffset(
  hostSec: number,
  [askedSec, answeredSec]: readonly [number, number],
): number {
  if (hostSec < askedSec) return Math.ceil(hostSec - askedSec);
  if (hostSec > answeredSec) return Math.floor(hostSec - answeredSec);
  return 0;
}

/** An offset in words that the other clock follows: "7200 s behind". */
export const offsetText = (offsetSec: number): string =>
  `${Math.abs(offsetSec)} s ${offsetSec < 0 ? "behind" : "ahead of"}`;

/**
 * True if a host with this offset would take a certificate that this machine issues now for
 * expired, or for not valid yet.
 */
export const rejectsNewCertificates = (offsetSec: number, validDays: number): boolean =>
  offsetSec < -BACKDATED_SEC || offsetSec >= validDays * DAY_SEC;

/**
 * certificates.sh backdates new etcd certificates by this many seconds, because a host's clock may
 * be behind.
 */
export const BACKDATED_SEC = 3_600;
const DAY_SEC = 86_400;

export const CLOCK_FIX =
  "compare date -u on both machines, and correct the wrong clock (Linux: timedatectl set-ntp true)";

/** Returns the workstation's current time, in seconds since 1970. */
export const nowSec = (): number => Date.now() / 1_000;

/**
 * Returns by how many seconds a host's clock is at least ahead of the workstation's; negative if
 * the host's clock is behind. The host read `hostSec` at some point between `askedSec` and
 * `answeredSec`, so any time in that range counts as no offset, however slow the connection.
 */
export function clockOffset(
  hostSec: number,
  [askedSec, answeredSec]: readonly [number, number],
): number {
  if (hostSec < askedSec) return Math.ceil(hostSec - askedSec);
  if (hostSec > answeredSec) return Math.floor(hostSec - answeredSec);
  return 0;
}

/**
 * Formats a clock offset as "7200 s behind" or "7200 s ahead of". The caller appends the clock that
 * it compares with.
 */
export const describeClockOffset = (offsetSec: number): string =>
  `${Math.abs(offsetSec)} s ${offsetSec < 0 ? "behind" : "ahead of"}`;

/**
 * True if a host with this clock offset would reject a certificate that the workstation issues now,
 * as either expired or not yet valid.
 */
export const rejectsNewCertificates = (offsetSec: number, validDays: number): boolean =>
  offsetSec < -BACKDATED_SEC || offsetSec >= validDays * DAY_SEC;

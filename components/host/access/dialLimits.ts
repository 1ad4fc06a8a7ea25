/**
 * Timeout of one SSH connection attempt, in seconds. This is long enough for TCP to retransmit one
 * or two lost packets (RFC 6298).
 */
const PER_DIAL_SEC = 3;
/**
 * The pause between SSH connection attempts starts at 0.1 seconds and grows by half each time, up
 * to 5 seconds. These values mirror the retry package of Pulumi's SDK.
 */
const FIRST_PAUSE_SEC = 0.1;
const LONGEST_PAUSE_SEC = 5;
/**
 * Number of SSH connection retries for a host that should already be up. Connecting then fails
 * after 1 s if the host refuses connections, or after 16 s if the host does not respond.
 */
const RETRIES = 4;

/**
 * Returns the SSH connection limits for a host that needs up to `bootSec` seconds to boot. If the
 * host drops connection attempts instead of refusing them, each attempt adds up to 3 seconds.
 */
export function dialLimits(bootSec = 0): Record<"dialErrorLimit" | "perDialTimeout", number> {
  let retries = 0;
  let pausedSec = 0;
  while (retries < RETRIES || pausedSec < bootSec) {
    pausedSec += Math.min(FIRST_PAUSE_SEC * 1.5 ** retries, LONGEST_PAUSE_SEC);
    retries += 1;
  }
  return { dialErrorLimit: retries, perDialTimeout: PER_DIAL_SEC };
}

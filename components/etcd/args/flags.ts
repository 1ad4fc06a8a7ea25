/**
 * The etcd flags that users cannot pass in `flags`, because they identify the cluster or are
 * controlled by other arguments.
 */
const RESERVED_FLAGS =
  /^(name|data-dir|enable-v2|listen-(peer|client)-urls|advertise-client-urls|initial-.*|config-file|discovery.*|(peer-)?(cert|key|trusted-ca)-file|(peer-)?(client-cert-auth|auto-tls)|peer-cert-allowed-cn)$/;

/** Returns an error message if an additional etcd flag is malformed or reserved. */
export function flagsProblem(flags: Readonly<Record<string, string>>): string | undefined {
  for (const [flag, value] of Object.entries(flags)) {
    if (!/^[a-z][a-z0-9-]*$/.test(flag))
      return `expected the name of an etcd flag without leading hyphens, got ${JSON.stringify(flag)}`;
    if (RESERVED_FLAGS.test(flag))
      return `the etcd flag ${flag} is derived from the members and their certificates and cannot be set`;
    if (!/^[\w.:,=/@+-]+$/.test(value)) {
      return (
        "expected a value of letters, digits and _.:,=/@+- " +
        `for the etcd flag ${flag}, got ${JSON.stringify(value)}`
      );
    }
  }
  return undefined;
}

/**
 * etcd's default heartbeat interval and election timeout, which suit members that respond within a
 * few milliseconds.
 */
const HEARTBEAT_MS = 100;
const ELECTION_MS = 1_000;

/**
 * Returns etcd's timing flags, scaled by the slowest host's `slowness` factor. With the default
 * timing, slow members miss heartbeats and keep electing new leaders, which blocks writes.
 */
export const timingFlags = (slowness: number): Record<string, string> =>
  slowness === 1
    ? {}
    : {
        "heartbeat-interval": String(Math.round(HEARTBEAT_MS * slowness)),
        "election-timeout": String(Math.round(ELECTION_MS * slowness)),
      };

/** etcd refuses a longer election timeout. */
const MAX_SLOWNESS = 50;

/** Returns how many times the default election timeout the flags allow, as a whole number. */
export function slownessOf(flags: Readonly<Record<string, string>>): number {
  const factor = Math.ceil(Number(flags["election-timeout"]) / ELECTION_MS);
  return factor >= 1 ? Math.min(factor, MAX_SLOWNESS) : 1;
}

import { isRejection, type LoginResponse } from "./response.ts";

// Decides when a session repeats a login that has failed.

/** `ufw limit` refuses the sixth connection within 30 s, and counts refused connections too. */
export const RATE_LIMIT_MS = 31_000;
/** The pauses between the first logins of an outage, in which the questions wait. */
export const RETRY_PAUSES_MS = { preview: [2_000], update: [2_000, 5_000] } as const;

/** A login that fails within this time has not waited for a dead host. */
const QUICK_MS = 2_000;
const SHORTEST_KEEP_MS = 10_000;
/** Limits the wait for a dead host to a quarter of a run. */
const KEEP_PER_WAIT = 3;
/** These failures are not rejections, because the command provider may still log in. */
const UNUSABLE_KEY = /^Load key |^Host key verification failed/;

export interface FailedLogin {
  readonly response: LoginResponse;
  readonly durationMs: number;
}

/** Servers shut out a client that keeps trying such a login. */
const isLasting = (response: LoginResponse): boolean =>
  isRejection(response) || UNUSABLE_KEY.test(response.reason);

/** True if the SSH server may only be restarting. */
export const isWorthRetrying = ({ response, durationMs }: FailedLogin, slowness: number): boolean =>
  !isLasting(response) && durationMs < QUICK_MS * slowness;

/** Returns how long the failure is the answer to every question. */
export function keepMs({ response, durationMs }: FailedLogin): number {
  if (isLasting(response)) return Infinity;
  if (response.kind === "refuses") return RATE_LIMIT_MS;
  return Math.max(SHORTEST_KEEP_MS, KEEP_PER_WAIT * durationMs);
}

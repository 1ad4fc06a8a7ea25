import pWaitFor from "p-wait-for";

export interface Polling<T> {
  readonly until: (value: T) => boolean;
  /** The time at which the limit passes, as for `Date.now`. */
  readonly end: number;
  readonly pauseMs: number;
  readonly signal?: AbortSignal;
}

/**
 * Reads a value until the value is final or the time limit has passed, and returns the last value.
 * The library's own `timeout` would discard that value, which callers need for their messages.
 */
export function poll<T>(
  read: () => T | Promise<T>,
  { until, end, pauseMs, signal }: Polling<T>,
): Promise<T> {
  const attempt = async () => {
    const value = await read();
    const isLast = until(value) || Date.now() >= end;
    return isLast && pWaitFor.resolveWith(value);
  };
  return pWaitFor(attempt, { interval: pauseMs, signal });
}

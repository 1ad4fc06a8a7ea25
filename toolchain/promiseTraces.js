import { createRequire } from "node:module";

/**
 * Stops Pulumi's SDK from formatting a stack trace for each property and each log message, which
 * takes a quarter of a program's CPU time. The SDK prints those traces only with
 * PULUMI_DEBUG_PROMISE_LEAKS. Errors keep their traces.
 *
 * The change affects the whole process, so only the labs' own program makes the change, and the
 * package does not. An SDK that has changed is left alone, because only time is at stake.
 */
export function dropPromiseTraces() {
  if (process.env.PULUMI_DEBUG_PROMISE_LEAKS) return;
  const debuggable = createRequire(import.meta.url)("@pulumi/pulumi/runtime/debuggable.js");
  const track = debuggable.debuggablePromise;
  if (typeof track !== "function") return;
  /** @param {unknown[]} args */
  debuggable.debuggablePromise = (...args) => {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      return track(...args);
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
    }
  };
}

let running = 0;
let usualLimit = Error.stackTraceLimit;

/**
 * Switches stack traces off while a Pulumi program runs in this process. Pulumi's SDK captures a
 * trace for every property of every resource, which takes much of the program's CPU time. An
 * error of `program` gets the trace of this function's caller.
 */
export async function withoutStackTraces<T>(program: () => Promise<T>): Promise<T> {
  if (running === 0) usualLimit = Error.stackTraceLimit;
  running += 1;
  Error.stackTraceLimit = 0;
  const [outcome] = await Promise.allSettled([(async () => program())()]);
  running -= 1;
  if (running === 0) Error.stackTraceLimit = usualLimit;

  if (outcome.status === "fulfilled") return outcome.value;
  if (outcome.reason instanceof Error) Error.captureStackTrace(outcome.reason);
  throw outcome.reason;
}

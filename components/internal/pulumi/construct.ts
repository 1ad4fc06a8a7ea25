/**
 * Constructs a provider's resource. The SDK formats four stack traces for each property, which only
 * PULUMI_DEBUG_PROMISE_LEAKS prints, and which cost a fifth of a program's time. So traces are short
 * while the constructor runs. An error of a user's transformation still names its own line.
 */
export function construct<Args extends unknown[], Resource>(
  kind: new (...args: Args) => Resource,
  ...args: Args
): Resource {
  const { stackTraceLimit } = Error;
  if (!process.env.PULUMI_DEBUG_PROMISE_LEAKS) Error.stackTraceLimit = 1;
  try {
    return new kind(...args);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

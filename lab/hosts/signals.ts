/** The signals with which a user or a terminal ends a command. */
export const ENDING_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Calls `onSignal` in place of Node's default exit, while `work` runs. */
export async function handlingSignals<T>(
  onSignal: (signal: NodeJS.Signals) => void,
  work: () => Promise<T>,
): Promise<T> {
  for (const signal of ENDING_SIGNALS) process.on(signal, onSignal);
  try {
    return await work();
  } finally {
    for (const signal of ENDING_SIGNALS) process.off(signal, onSignal);
  }
}

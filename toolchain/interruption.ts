import { SetupError } from "./step.ts";

/** The exit code of an interrupted command. */
export const INTERRUPTED = 130;

/**
 * Aborts when this process is interrupted or told to end, so that it can remove what it has
 * created. A second interruption ends the process at once. The handlers stay: without one, the
 * Automation API ends the process itself.
 */
export function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(name, () => {
      // npm passes the terminal's signal on, so the first one arrives twice.
      if (controller.signal.aborted) return;
      console.error(`\ninterrupted by ${name}; removing what was created`);
      controller.abort(new SetupError(`interrupted by ${name}`));
      setTimeout(() => process.on(name, () => process.exit(INTERRUPTED)), 1_000).unref();
    });
  }
  return controller.signal;
}

import { SetupError } from "./step.ts";

/** The exit code of a command that was interrupted: 128 + SIGINT, as in a shell. */
export const INTERRUPTED = 130;

/**
 * Returns an AbortSignal that fires on SIGINT, SIGTERM or SIGHUP, so that the command can clean up
 * before exiting. A second signal exits immediately. The signal handlers are never removed, because
 * Pulumi's Automation API exits the process if no other handler is installed.
 */
export function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(name, () => {
      // One Ctrl-C arrives twice, because npm also forwards the terminal's signal. Ignore the
      // duplicate.
      if (controller.signal.aborted) return;
      console.error(`\ninterrupted by ${name}; removing what was created`);
      controller.abort(new SetupError(`interrupted by ${name}`));
      setTimeout(() => process.on(name, () => process.exit(INTERRUPTED)), 1_000).unref();
    });
  }
  return controller.signal;
}

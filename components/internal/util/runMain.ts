import { format } from "node:util";
import { printable } from "./printable.ts";
import { systemProblem } from "./systemProblem.ts";
import { UserError } from "./userError.ts";

// Escape control characters and mask passwords in all console output, because the output includes
// text from hosts, files and other programs.
for (const name of ["log", "error", "warn"] as const) {
  const print = console[name];
  console[name] = (...all: readonly unknown[]) => print(printable(format(...all)));
}

/** Returns a message for an unexpected error whose cause is known. */
export type ExplainError = (error: unknown) => string | undefined;

/**
 * Runs a command's `body`, and uses the returned number as the exit code. If `body` throws, the
 * exit code is `failure`. Errors that are meant for the user are printed without a stack trace.
 */
export async function runMain(
  body: () => Promise<number>,
  failure: number,
  explain?: ExplainError,
): Promise<void> {
  try {
    process.exitCode = await body();
  } catch (error) {
    process.exitCode = failure;
    const problem =
      error instanceof UserError ? error.message : (systemProblem(error) ?? explain?.(error));
    console.error(problem === undefined ? error : `error: ${problem}`);
  }
}

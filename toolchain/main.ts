import { format } from "node:util";
import { UserError } from "../components/lib/util/userError.ts";
import { packagesProblem } from "./packages.js";
import { printable } from "./printable.ts";
import { systemProblem } from "./systemProblem.ts";

// Escape control characters and mask passwords in all console output, because the output includes
// text from hosts, files and other programs.
for (const name of ["log", "error", "warn"] as const) {
  const print = console[name];
  console[name] = (...all: readonly unknown[]) => print(printable(format(...all)));
}

/**
 * Runs a command's `body`, and uses the returned number as the exit code. If `body` throws, the
 * exit code is `failure`. Errors that are meant for the user are printed without a stack trace.
 */
export async function main(body: () => Promise<number>, failure = 1): Promise<void> {
  try {
    process.exitCode = await body();
  } catch (error) {
    process.exitCode = failure;
    const problem =
      error instanceof UserError ? error.message : (systemProblem(error) ?? packagesProblem(error));
    console.error(problem === undefined ? error : `error: ${problem}`);
  }
}

import { format } from "node:util";
import { UserError } from "../components/lib/util/userError.ts";
import { packagesProblem } from "./packages.js";
import { printable } from "./printable.ts";
import { systemProblem } from "./systemProblem.ts";

/** Sanitizes all output, because it includes text from hosts, files and other programs. */
for (const name of ["log", "error", "warn"] as const) {
  const print = console[name];
  console[name] = (...all: readonly unknown[]) => print(printable(format(...all)));
}

/**
 * Runs the body of a command and exits with the code it returns, or with `failure`; errors for
 * users are printed without a stack trace.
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

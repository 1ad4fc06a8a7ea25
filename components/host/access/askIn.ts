import { runScript, type ScriptShell, textOf } from "../../internal/shell/hostShell.ts";
import { stripControlCharacters } from "../../internal/util/controlCharacters.ts";
import { errorTail } from "../../internal/util/run.ts";

/**
 * The limit is longer than a drift probe's, so that a busy host still answers. A host that is off
 * does not cost this long, because ssh gives up earlier.
 */
const TIMEOUT_MS = 30_000;

/** Runs a script that only reads, and returns the output or the reason for a failure. */
export function askIn(shell: ScriptShell, script: string): Promise<string | Error> {
  const timeoutMs = Math.ceil(TIMEOUT_MS * (shell.slowness ?? 1));
  return runScript(shell, script, { timeoutMs }).then(
    textOf,
    (error) => new Error(stripControlCharacters(errorTail(error, 1)), { cause: error }),
  );
}

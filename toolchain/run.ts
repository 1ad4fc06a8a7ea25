import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import { delimiter } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import search from "which";
import { type RunOptions, run } from "../components/internal/util/run.ts";

/**
 * Runs a command as {@link run} does, but returns undefined if the command fails or does not exist.
 */
export const runOrUndefined = (
  command: string,
  args: readonly string[],
  options?: RunOptions,
): Promise<string | undefined> => run(command, args, options).catch(() => undefined);

/** How long to wait for remaining output after a command exits. */
const LAST_LINES_MS = 2_000;

/**
 * Runs a command on this terminal and returns the exit code. On an interrupt, the command receives
 * the signal from the terminal or from this process, and this process waits for the command to
 * clean up. If `shown` is given, only the stdout lines that `shown` accepts are printed.
 */
export const stream = (
  command: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
  shown?: (line: string) => boolean,
): Promise<number> =>
  new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      stdio: ["inherit", shown ? "pipe" : "inherit", "inherit"],
      env: { ...process.env, ...env },
    });
    const lines = child.stdout && createInterface({ input: child.stdout });
    lines?.on("line", (line) => shown?.(line) && console.log(line));
    const printed = lines && once(lines, "close");
    const handlers: [NodeJS.Signals, () => void][] = [
      ["SIGINT", () => {}],
      ["SIGTERM", () => child.kill("SIGTERM")],
      // Forward SIGHUP as SIGINT. On SIGHUP, the Pulumi CLI would exit without releasing the
      // stack's lock.
      ["SIGHUP", () => child.kill("SIGINT")],
    ];
    for (const [signal, handler] of handlers) process.on(signal, handler);
    child.on("error", reject);
    child.on("exit", async (code, signal) => {
      for (const [name, handler] of handlers) process.off(name, handler);
      // Wait only briefly for the last output, because a background process that the command
      // started may keep stdout open.
      await Promise.race([printed, setTimeout(LAST_LINES_MS, undefined, { ref: false })]);
      child.stdout?.destroy();
      resolve(signal ? 128 + constants.signals[signal] : (code ?? 1));
    });
  });

/**
 * Returns the path of a program on PATH, like `command -v`, or undefined if the program is not
 * found. Ignores the folders for which `skip` returns true.
 */
export function which(
  program: string,
  skip: (folder: string) => boolean = () => false,
): string | undefined {
  const folders = (process.env.PATH ?? "")
    .split(delimiter)
    .filter((folder) => folder !== "" && !skip(folder));
  return search.sync(program, { nothrow: true, path: folders.join(delimiter) }) ?? undefined;
}

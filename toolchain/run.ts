import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import { delimiter } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import search from "which";

const execFileAsync = promisify(execFile);

interface Failure {
  readonly stdout?: string;
  readonly stderr?: string;
  readonly message: string;
}

/** The last lines of a failed command's output, for an error message. */
export const errorTail = (error: unknown, lines = 20): string => {
  const { stdout = "", stderr = "", message } = error as Failure;
  return (stderr.trim() || stdout.trim() || message).split("\n").slice(-lines).join("\n");
};

/** A command has exceeded its time limit. */
export class TimeoutError extends Error {}

export interface RunOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** @default - none */
  readonly timeoutMs?: number;
  /**
   * Standard input of the command.
   * @default - none: the input is left open
   */
  readonly input?: string;
  /**
   * Kills the command immediately when aborted.
   * @default - none
   */
  readonly signal?: AbortSignal | undefined;
}

/** Runs a command and returns its standard output, trimmed; throws if it fails or exceeds `timeoutMs`. */
export const run = async (command: string, args: readonly string[], options?: RunOptions): Promise<string> =>
  String(await runForBytes(command, args, options)).trim();

/** Like {@link run}, but returns the output as it is. */
export async function runForBytes(command: string, args: readonly string[], options: RunOptions = {}): Promise<Buffer> {
  const { cwd, env, timeoutMs, input, signal } = options;
  const running = execFileAsync(command, args, {
    cwd,
    env: { ...process.env, ...env },
    timeout: timeoutMs,
    encoding: "buffer",
    maxBuffer: 500 * 2 ** 20, // of a string, Node.js holds 2^29 characters
  });
  if (input !== undefined) {
    // A command that exits before reading all of its input breaks the pipe; its own error is reported instead.
    running.child.stdin?.on("error", () => {});
    running.child.stdin?.end(input);
  }
  const end = () => running.child.kill("SIGKILL");
  if (signal?.aborted) end();
  signal?.addEventListener("abort", end, { once: true });
  const late = (cause?: unknown) => new TimeoutError(`${command} timed out after ${timeoutMs} ms`, { cause });
  const { stdout } = await running
    .catch((error) => {
      Object.assign(error, { stdout: String(error.stdout), stderr: String(error.stderr) });
      throw error.killed && !signal?.aborted ? late(error) : error;
    })
    .finally(() => signal?.removeEventListener("abort", end));
  // A command that handles the signal and exits with 0, as docker does, must not count as success.
  if (running.child.killed) throw late();
  return stdout;
}

/** Like {@link run}, but returns undefined if the command fails or does not exist. */
export const runOrUndefined = (
  command: string,
  args: readonly string[],
  options?: RunOptions,
): Promise<string | undefined> => run(command, args, options).catch(() => undefined);

/** How long to wait for remaining output after a command exits. */
const LAST_LINES_MS = 2_000;

/**
 * Runs a command on this terminal and returns its exit code. The command handles interrupts: it gets the signal from
 * the terminal or from this process, and this process waits until it has cleaned up. With `shown`, only those lines of its standard
 * output are printed.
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
      // On SIGHUP the Pulumi CLI exits and leaves its lock; on SIGINT it exits cleanly.
      ["SIGHUP", () => child.kill("SIGINT")],
    ];
    for (const [signal, handler] of handlers) process.on(signal, handler);
    child.on("error", reject);
    child.on("exit", async (code, signal) => {
      for (const [name, handler] of handlers) process.off(name, handler);
      // A process that the command has left behind may hold its output open.
      await Promise.race([printed, setTimeout(LAST_LINES_MS, undefined, { ref: false })]);
      child.stdout?.destroy();
      resolve(signal ? 128 + constants.signals[signal] : (code ?? 1));
    });
  });

/**
 * The path of a program on PATH, like `command -v`, ignoring folders for which `skip` is true; undefined if not found.
 */
export function which(program: string, skip: (folder: string) => boolean = () => false): string | undefined {
  const folders = (process.env.PATH ?? "").split(delimiter).filter((folder) => folder !== "" && !skip(folder));
  return search.sync(program, { nothrow: true, path: folders.join(delimiter) }) ?? undefined;
}

import { execFile } from "node:child_process";
import { promisify } from "node:util";

const execFileAsync = promisify(execFile);

/** The error that a failed command throws, with the command's output and exit code. */
export interface CommandFailure extends Error {
  readonly stdout?: string;
  readonly stderr?: string;
  readonly code?: unknown;
}

/** Returns the last lines of a failed command's output, for use in an error message. */
export const errorTail = (error: unknown, lines = 20): string => {
  const { stdout = "", stderr = "", message } = error as CommandFailure;
  return (stderr.trim() || stdout.trim() || message).split("\n").slice(-lines).join("\n");
};

/** Thrown when a command exceeds its time limit. */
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
   * An abort signal that kills the running command immediately.
   * @default - none
   */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a command and returns its standard output, trimmed; throws if it fails or exceeds
 * `timeoutMs`.
 */
export const run = async (
  command: string,
  args: readonly string[],
  options?: RunOptions,
): Promise<string> => String(await runForBytes(command, args, options)).trim();

/** Runs a command like {@link run}, but returns the standard output as untrimmed bytes. */
export async function runForBytes(
  command: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<Buffer> {
  const { cwd, env, timeoutMs, input, signal } = options;
  const running = execFileAsync(command, args, {
    cwd,
    env: { ...process.env, ...env },
    timeout: timeoutMs,
    encoding: "buffer",
    // Stay below Node.js's limit of 2^29 characters for a string.
    maxBuffer: 500 * 2 ** 20,
  });
  if (input !== undefined) {
    // Ignore the broken pipe from a command that exits before reading all of its input, so that the
    // command's own error is reported instead.
    running.child.stdin?.on("error", () => {});
    running.child.stdin?.end(input);
  }
  const end = () => running.child.kill("SIGKILL");
  if (signal?.aborted) end();
  signal?.addEventListener("abort", end, { once: true });
  const timeoutError = (cause?: unknown) =>
    new TimeoutError(`${command} timed out after ${timeoutMs} ms`, { cause });
  const { stdout } = await running
    .catch((error) => {
      Object.assign(error, { stdout: String(error.stdout), stderr: String(error.stderr) });
      throw error.killed && !signal?.aborted ? timeoutError(error) : error;
    })
    .finally(() => signal?.removeEventListener("abort", end));
  // A killed command may handle the signal and exit with code 0, as docker does. That must not
  // count as success.
  if (running.child.killed) throw timeoutError();
  return stdout;
}

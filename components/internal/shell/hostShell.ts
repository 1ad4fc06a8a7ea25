import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { quote } from "../util/quote.ts";
import { type CommandFailure, errorTail, type RunOptions, run, runForBytes } from "../util/run.ts";
import { noiseBefore, unframed, unframedBytes } from "./frame.ts";
import { readScript, WITHOUT_DOCKER_DEFAULTS } from "./scriptText.ts";

// Runs commands and scripts on a host, for both the Pulumi program and the `lab` command. Only the
// scripts of Pulumi resources take another route: the command provider runs those scripts.

const PREAMBLE = [new URL("path.sh", import.meta.url), new URL("frame.sh", import.meta.url)]
  .map((script) => readScript(script))
  .join("");
/** The exit code with which ssh reports its own failure, not the remote command's (ssh(1)). */
export const SSH_FAILED = 255;

export interface HostShell {
  /**
   * The program that starts the shell, and its leading arguments. Callers append one line of shell
   * code as the last argument.
   */
  readonly interpreter: readonly string[];
  readonly environment?: NodeJS.ProcessEnv;
  /** The SSH login as `USER@ADDRESS`; undefined if the shell is not reached over SSH. */
  readonly login?: string;
  readonly sudo?: boolean | undefined;
  /** The factor by which scripts in this shell multiply their time limits. */
  readonly slowness?: number | undefined;
}

/** A script for `sh -s`. */
export interface Question extends Limits {
  readonly input: string;
  readonly sudo?: boolean | undefined;
  readonly changesHost?: boolean | undefined;
  /** Gets each line of the output at once, and only the line's first 450 bytes. */
  readonly onLine?: (line: string) => void;
}

/** A shell that runs its scripts over a login that is already open (internal/ssh/). */
export interface SessionShell extends Pick<HostShell, "login" | "sudo" | "slowness"> {
  /** True if a script must not run again after the connection was lost. */
  readonly changesHost?: boolean;
  readonly session: { ask(question: Question): Promise<Buffer> };
}

export type ScriptShell = HostShell | SessionShell;

export const LOCAL_SHELL: HostShell = { interpreter: ["/bin/sh", "-c"] };

interface Destination {
  readonly address: string;
  readonly user: string;
  readonly port: number | string;
}

/**
 * Returns a shell that runs on a host over SSH. If the user or port is empty, ssh uses its default.
 * If an option is repeated in `options`, ssh uses the first value.
 */
export function sshShell(
  { address, user, port }: Destination,
  options: readonly string[],
): HostShell {
  const interpreter = ["ssh", ...options];
  if (user) interpreter.push("-l", user);
  if (port) interpreter.push("-p", String(port));
  interpreter.push("--", address);
  return { interpreter, login: user ? `${user}@${address}` : address };
}

/**
 * Returns the command that starts `sh` on a host and makes `sh` read a script from standard input.
 * The command is simple enough that every login shell parses it the same way.
 */
export const stdinShellCommand = ({ interpreter, sudo }: HostShell): string[] => [
  ...interpreter,
  `exec ${sudo ? "sudo -n " : ""}sh -s`,
];

/** Starts a shell that reads a script from standard input, for callers that stream the output. */
export function openShell(
  shell: HostShell,
  { detached = false } = {},
): ChildProcessWithoutNullStreams {
  const [program = "", ...args] = stdinShellCommand(shell);
  const child = spawn(program, args, { env: { ...process.env, ...shell.environment }, detached });
  // Ignore a broken pipe. If the shell exits before reading its input, the shell's own error
  // explains why.
  child.stdin.on("error", () => undefined);
  return child;
}

export type Limits = Pick<RunOptions, "timeoutMs" | "signal">;

export interface ShellOutput {
  readonly bytes: Buffer;
  /** Text that the host's login shell printed on standard output before the script started. */
  readonly noise: string;
}

export const textOf = ({ bytes }: ShellOutput): string => String(bytes).trim();

/** Thrown if the SSH login succeeded, but the login shell exited before running the command. */
export class LoginShellError extends Error {}

/** Thrown if the login and sudo succeeded, and the script itself failed. */
export class ScriptError extends Error {}

/** Returns the input for `sh -s` that runs a script between the markers of frame.sh. */
export function framedScript({ slowness = 1, login }: ScriptShell, script: string): string {
  const exportLine = `export LC_ALL=C SLOWNESS=${Math.ceil(slowness)}`;
  const cleaning = login === undefined ? "" : WITHOUT_DOCKER_DEFAULTS;
  return `${exportLine}\n${cleaning}${PREAMBLE}\ndockernet_body() {\n${script}\n}\ndockernet_run_framed dockernet_body\n`;
}

/**
 * Runs a sh script on a host, and throws if the script fails. Any text that the login shell prints
 * is stripped from both the script's output and the error.
 */
export async function runScript(
  shell: ScriptShell,
  script: string,
  limits: Limits = {},
): Promise<ShellOutput> {
  const printed = await feed(shell, framedScript(shell, script), limits).catch((error) => {
    throw withoutNoise(shell, error);
  });
  const bytes = unframedBytes(printed);
  if (bytes === undefined) throw loginShellEnded(shell, 0, String(printed).trim());
  return {
    bytes,
    noise: noiseBefore(String(printed.subarray(0, bytes.byteOffset - printed.byteOffset))),
  };
}

function feed(shell: ScriptShell, input: string, limits: Limits): Promise<Buffer> {
  if ("session" in shell) {
    const { session, sudo, changesHost } = shell;
    return session.ask({ ...limits, input, sudo, changesHost });
  }
  const [program = "", ...args] = stdinShellCommand(shell);
  return runForBytes(program, args, { ...limits, env: shell.environment, input });
}

/** Runs one command on a host and returns the output. Throws if the command fails. */
export async function runCommand(
  shell: ScriptShell,
  command: readonly string[],
  limits: Limits = {},
): Promise<string> {
  if ("session" in shell || shell.login !== undefined || shell.sudo)
    return textOf(await runScript(shell, scriptOf(command), limits));
  // `exec` replaces the shell with the command, so that a timeout kills the command and not just
  // the shell.
  const [program = "", ...args] = [...shell.interpreter, `exec ${scriptOf(command)}`];
  return run(program, args, { ...limits, env: shell.environment });
}

/**
 * Formats a command as shell code. `input` is passed as a here-document, so the command always
 * receives it with a trailing newline.
 */
export function scriptOf(command: readonly string[], input?: string): string {
  const commandLine = command.map(quote).join(" ");
  if (input === undefined) return `${commandLine} </dev/null`;
  return `${commandLine} <<'END OF INPUT'\n${input}\nEND OF INPUT`;
}

/** Returns the error of a script without the text of the host's login shell. */
export function withoutNoise(shell: ScriptShell, error: CommandFailure): Error {
  const { stdout = "", stderr = "", code } = error;
  const out = unframed(stdout);
  const err = unframed(stderr);
  if (out !== undefined || err !== undefined) {
    const message = `a command failed on ${shell.login ?? "this host"}, with exit code ${code}`;
    return Object.assign(new ScriptError(message), { stdout: out ?? "", stderr: err ?? "", code });
  }
  // If ssh or sudo itself failed, standard error already explains why, so keep the error as it is.
  if (typeof code !== "number" || code === SSH_FAILED || /\bsudo\b/.test(stderr)) return error;
  // Report the last line of both streams, because standard error may hold only the login banner of
  // sshd (sshd_config(5)).
  const lastLines = [stdout, stderr]
    .map((text) => errorTail({ stdout: text, message: "" }, 1))
    .filter((line) => line !== "");
  return loginShellEnded(shell, code, lastLines.join(" / "));
}

const loginShellEnded = ({ login = "this host" }: ScriptShell, code: number, said: string): Error =>
  new LoginShellError(
    `the login shell of ${login} ended with exit code ${code} ` +
      `before it ran a command; it printed ${JSON.stringify(said.slice(0, 100))}`,
  );

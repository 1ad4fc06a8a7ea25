import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { quote } from "../lib/util/quote.ts";
import {
  type CommandFailure,
  errorTail,
  type RunOptions,
  run,
  runForBytes,
} from "../lib/util/run.ts";
import { noiseBefore, unframed, unframedBytes } from "./frame.ts";
import { readScript } from "./scriptText.ts";

// How a program and the lab command run something on a host. Only Pulumi's steps go another way,
// through the command provider.

const PREAMBLE = [new URL("path.sh", import.meta.url), new URL("frame.sh", import.meta.url)]
  .map(readScript)
  .join("");
/** Exit code of ssh if ssh itself failed (ssh(1)). */
export const SSH_FAILED = 255;

export interface HostShell {
  /** A program and its first arguments. The last one is a line of shell code. */
  readonly interpreter: readonly string[];
  readonly environment?: NodeJS.ProcessEnv;
  /** `USER@ADDRESS`, if ssh leads there. */
  readonly login?: string;
  readonly sudo?: boolean | undefined;
  /** Scripts multiply their own time limits by it. */
  readonly slowness?: number | undefined;
}

export const LOCAL_SHELL: HostShell = { interpreter: ["/bin/sh", "-c"] };

interface Destination {
  readonly address: string;
  readonly user: string;
  readonly port: number | string;
}

/** ssh chooses a user or a port that is empty. It takes the first value of an option. */
export const sshShell = (
  { address, user, port }: Destination,
  options: readonly string[],
): HostShell => ({
  interpreter: [
    "ssh",
    ...options,
    ...(user ? ["-l", user] : []),
    ...(port ? ["-p", String(port)] : []),
    "--",
    address,
  ],
  login: user ? `${user}@${address}` : address,
});

/**
 * The command for a shell that reads its standard input. Every login shell parses these words
 * alike.
 */
export const readingInput = ({ interpreter, sudo }: HostShell): string[] => [
  ...interpreter,
  `exec ${sudo ? "sudo -n " : ""}sh -s`,
];

/** Starts a shell that reads its standard input, for a caller that needs output as it comes. */
export function openShell(
  shell: HostShell,
  { detached = false } = {},
): ChildProcessWithoutNullStreams {
  const [program = "", ...args] = readingInput(shell);
  const child = spawn(program, args, { env: { ...process.env, ...shell.environment }, detached });
  // If it ends before it has read its input, its own error says why.
  child.stdin.on("error", () => undefined);
  return child;
}

export type Limits = Pick<RunOptions, "timeoutMs" | "signal">;

export interface ShellOutput {
  readonly bytes: Buffer;
  /** What the login shell itself printed on standard output. */
  readonly noise: string;
}

export const textOf = ({ bytes }: ShellOutput): string => String(bytes).trim();

/** The login succeeded, and the shell ended before it ran the command. */
export class LoginShellError extends Error {}

/**
 * Runs a sh script; throws if it fails. Its output and its error exclude what a login shell prints.
 */
export async function runScript(
  shell: HostShell,
  script: string,
  limits: Limits = {},
): Promise<ShellOutput> {
  const [program = "", ...args] = readingInput(shell);
  const input = `export LC_ALL=C SLOWNESS=${Math.ceil(shell.slowness ?? 1)}\n${PREAMBLE}\nbody() {\n${script}\n}\nrun_framed body\n`;
  const printed = await runForBytes(program, args, {
    ...limits,
    env: shell.environment,
    input,
  }).catch((error) => {
    throw withoutNoise(shell, error);
  });
  const bytes = unframedBytes(printed);
  if (bytes === undefined) throw loginShellEnded(shell, 0, String(printed).trim());
  return {
    bytes,
    noise: noiseBefore(String(printed.subarray(0, bytes.byteOffset - printed.byteOffset))),
  };
}

/** Runs one command and returns its output; throws if it fails. */
export async function runCommand(
  shell: HostShell,
  command: readonly string[],
  limits: Limits = {},
): Promise<string> {
  if (shell.login !== undefined || shell.sudo)
    return textOf(await runScript(shell, scriptOf(command), limits));
  // With exec, the time limit ends the command itself.
  const [program = "", ...args] = [...shell.interpreter, `exec ${scriptOf(command)}`];
  return run(program, args, { ...limits, env: shell.environment });
}

/** Formats a command as a script. Its input ends with a line of its own. */
export const scriptOf = (command: readonly string[], input?: string): string =>
  `${command.map(quote).join(" ")} ${input === undefined ? "</dev/null" : `<<'END OF INPUT'\n${input}\nEND OF INPUT`}`;

function withoutNoise(shell: HostShell, error: CommandFailure): Error {
  const { stdout = "", stderr = "", code } = error;
  const [out, err] = [unframed(stdout), unframed(stderr)];
  if (out !== undefined || err !== undefined) {
    const message = `a command failed on ${shell.login ?? "this host"}, with exit code ${code}`;
    return Object.assign(new Error(message), { stdout: out ?? "", stderr: err ?? "", code });
  }
  // ssh reports its own errors on standard error, as does sudo.
  if (typeof code !== "number" || code === SSH_FAILED || /\bsudo\b/.test(stderr)) return error;
  // Standard error may contain a banner of sshd (sshd_config(5)), so both outputs are reported.
  const said = [stdout, stderr]
    .map((text) => errorTail({ stdout: text, message: "" }, 1))
    .filter((line) => line !== "");
  return loginShellEnded(shell, code, said.join(" / "));
}

const loginShellEnded = ({ login = "this host" }: HostShell, code: number, said: string): Error =>
  new LoginShellError(
    `the login shell of ${login} ended with exit code ${code} before it ran a command; it printed ${JSON.stringify(said.slice(0, 100))}`,
  );

import { resolve } from "node:path";
import { readScript } from "../../components/host-script/scriptText.ts";
import { noiseBefore, unframed, unframedBytes } from "../../components/lib/frame.ts";
import { quote } from "../../components/lib/quote.ts";
import { KEPT_SEC, type SshTarget, sshOptions } from "../../components/lib/sshOptions.ts";
import type { HostAccess } from "../../stacks/settings/access.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { accountHome } from "../../toolchain/home.ts";
import { errorTail, type RunOptions, run, runForBytes, TimeoutError } from "../../toolchain/run.ts";

const PREAMBLE = [
  new URL("../../components/host-script/path.sh", import.meta.url),
  new URL("../../components/host-script/frame.sh", import.meta.url),
]
  .map(readScript)
  .join("");
/** Exit code of ssh if ssh itself failed (ssh(1)). */
const SSH_FAILED = 255;

/** The login succeeded, and the shell ended before it ran the command. */
export class LoginShellError extends Error {}

export interface Answer {
  readonly text: string;
  /** What the login shell itself printed on standard output. */
  readonly noise: string;
}

/** Runs a sh script on a host and returns its output: see {@link askOverSsh}. */
export const runOverSsh = async (...asked: Parameters<typeof askOverSsh>): Promise<string> =>
  (await askOverSsh(...asked)).text;

/**
 * Runs a sh script on a host, as root if its settings say so, over one connection (ssh(1), ControlMaster); throws if it
 * fails. The text and the error exclude what the login shell itself prints. `first` are ssh options that take
 * precedence.
 */
export async function askOverSsh(...asked: Parameters<typeof printedOverSsh>): Promise<Answer> {
  const printed = String(await printedOverSsh(...asked)).trim();
  const text = unframed(printed);
  if (text === undefined) throw loginShellEnded(asked[0], 0, printed);
  return { text: text.trim(), noise: noiseBefore(printed) };
}

/** The same for a script whose output is not text. */
export async function bytesOverSsh(...asked: Parameters<typeof printedOverSsh>): Promise<Buffer> {
  const printed = await printedOverSsh(...asked);
  const bytes = unframedBytes(printed);
  if (bytes === undefined) throw loginShellEnded(asked[0], 0, String(printed));
  return bytes;
}

async function printedOverSsh(
  access: HostAccess,
  script: string,
  options: Omit<RunOptions, "input"> = {},
  first: readonly string[] = [],
): Promise<Buffer> {
  // Scripts multiply their own time limits by SLOWNESS.
  const input = `export LC_ALL=C SLOWNESS=${Math.ceil(access.slowness ?? 1)}\n${PREAMBLE}\nbody() {\n${script}\n}\nrun_framed body\n`;
  try {
    if (first.length === 0 && !options.signal?.aborted) await opened(loginTo(access), options);
    return await runForBytes("ssh", [...first, ...sshShell(access)], { ...options, input });
  } catch (error) {
    throw onItsOwn(access, error as Error);
  }
}

function loginTo(access: HostAccess): string[] {
  const { address, port, user, jump } = access;
  const target = { ...inCheckout(access), jump: jump && inCheckout(jump) };
  return [...sshOptions(target), "-l", user, "-p", String(port), "--", address];
}

/** Arguments of ssh for a shell that reads its script from standard input. Every login shell parses these words alike. */
export const sshShell = (access: HostAccess): string[] => [
  ...loginTo(access),
  `exec ${access.sudo ? "sudo -n " : ""}sh -s`,
];

/** Opened connections, and when. */
const openings = new Map<string, { readonly done: Promise<unknown>; readonly at: number }>();

/**
 * Waits for the connection to a host, which all commands then share. Otherwise each of many concurrent commands would open its own:
 * `ufw limit` refuses the sixth, and sshd the eleventh (MaxStartups in sshd_config(5)). A failure of ssh is that of all these commands.
 */
async function opened(login: readonly string[], options: RunOptions): Promise<void> {
  const key = login.join(" ");
  const known = openings.get(key);
  const isShared = known !== undefined && Date.now() - known.at < (KEPT_SEC * 1_000) / 2;
  const opening = isShared
    ? known
    : { done: run("ssh", [...login, "true"], { ...options, input: "" }), at: Date.now() };
  openings.set(key, opening);
  const aborted = new Promise((resolve) => options.signal?.addEventListener("abort", resolve, { once: true }));
  await Promise.race([opening.done, aborted]).catch((error) => {
    if (openings.get(key) === opening) openings.delete(key);
    // Another command may have more time, and each reports a login shell that fails.
    if (error.code === SSH_FAILED || (error instanceof TimeoutError && !isShared)) throw error;
  });
}

/** Makes the path of a host's key file absolute: it may be relative to the checkout, or to the home. */
export const inCheckout = <T extends Pick<SshTarget, "keyFile">>(host: T): T =>
  host.keyFile === undefined
    ? host
    : { ...host, keyFile: resolve(PROJECT, host.keyFile.replace(/^~(?=\/)/, accountHome)) };

/** Formats a command as a script. Its input ends with a line of its own. */
export const scriptOf = (command: readonly string[], input?: string): string =>
  `${command.map(quote).join(" ")} ${input === undefined ? "</dev/null" : `<<'END OF INPUT'\n${input}\nEND OF INPUT`}`;

/** Removes the login shell's output from the error of a command. */
function onItsOwn(access: HostAccess, error: Error & { stdout?: string; stderr?: string; code?: unknown }): Error {
  const { stdout = "", stderr = "", code } = error;
  const [out, err] = [unframed(stdout), unframed(stderr)];
  if (out !== undefined || err !== undefined) {
    const message = `a command failed on ${access.address}, with exit code ${code}`;
    return Object.assign(new Error(message), { stdout: out ?? "", stderr: err ?? "", code });
  }
  // With a kept connection, OpenSSH drops the errors of the ssh that connects through a jump host (sshconnect.c).
  if (access.jump && /UNKNOWN port \d+/.test(stderr)) {
    return new Error(
      `jump host ${access.jump.address} did not connect to ${access.address}:${access.port}; npx lab doctor says why`,
      { cause: error },
    );
  }
  // ssh reports its own errors on standard error, as does sudo.
  if (typeof code !== "number" || code === SSH_FAILED || /\bsudo\b/.test(stderr)) return error;
  // Standard error may contain a banner of sshd (sshd_config(5)), so both outputs are reported.
  const said = [stdout, stderr]
    .map((text) => errorTail({ stdout: text, message: "" }, 1))
    .filter((line) => line !== "");
  return loginShellEnded(access, code, said.join(" / "));
}

const loginShellEnded = ({ user, address }: HostAccess, code: number, said: string): Error =>
  new LoginShellError(
    `the login shell of ${user}@${address} ended with exit code ${code} before it ran a command; it printed ${JSON.stringify(said.slice(0, 100))}`,
  );

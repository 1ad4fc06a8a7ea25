import { resolve } from "node:path";
import {
  type CommandFailure,
  type HostShell,
  type Limits,
  run,
  runScript,
  type ShellOutput,
  SSH_CONTROL_PERSIST_SEC,
  SSH_FAILED,
  type SshTarget,
  sshOptions,
  sshShell,
  TimeoutError,
  textOf,
} from "../../components/internal/index.ts";
import type { HostAccess } from "../../stacks/settings/access.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { accountHome } from "../../toolchain/home.ts";
import { runOrUndefined } from "../../toolchain/run.ts";

/**
 * Returns the ssh command line and settings for running shell scripts on a host, with sudo if the
 * host's settings ask for sudo. The parameter `first` holds ssh options that override the default
 * options.
 */
export function shellOn(access: HostAccess, first: readonly string[] = []): HostShell {
  const { jump, sudo, slowness } = access;
  const options = sshOptions({
    ...withAbsoluteKeyFile(access),
    jump: jump && withAbsoluteKeyFile(jump),
  });
  return { ...sshShell(access, [...first, ...options]), sudo, slowness };
}

/**
 * Runs a sh script on a host over SSH and throws if the script fails. Unless `first` supplies extra
 * ssh options, all scripts for a host share one connection (ControlMaster in ssh(1)).
 */
export async function askOverSsh(
  access: HostAccess,
  script: string,
  limits: Limits = {},
  first: readonly string[] = [],
): Promise<ShellOutput> {
  const shell = shellOn(access, first);
  try {
    if (first.length === 0 && !limits.signal?.aborted) await awaitSharedConnection(shell, limits);
    return await runScript(shell, script, limits);
  } catch (error) {
    // With a persistent connection, OpenSSH discards the error output of the ssh process that
    // connects through the jump host (sshconnect.c). Only "UNKNOWN port" remains, so replace that
    // error with a useful message.
    if (!access.jump || !/UNKNOWN port \d+/.test((error as CommandFailure).stderr ?? ""))
      throw error;
    throw new Error(
      `jump host ${access.jump.address} did not connect to ${access.address}:${access.port}; ` +
        "run npx lab doctor to find the cause",
      { cause: error },
    );
  }
}

/**
 * Runs a sh script on a host over SSH like {@link askOverSsh}, and returns the script's output as
 * text.
 */
export const runOverSsh = (...asked: Parameters<typeof askOverSsh>): Promise<string> =>
  askOverSsh(...asked).then(textOf);

/** Like {@link runOverSsh}, with a time limit that is multiplied by the host's slowness. */
export const runWithin = (access: HostAccess, script: string, limitMs: number): Promise<string> =>
  runOverSsh(access, script, { timeoutMs: limitMs * (access.slowness ?? 1) });

/**
 * The latest attempt to open each shared SSH connection and the attempt's start time, keyed by the
 * ssh arguments.
 */
const openings = new Map<string, { readonly done: Promise<unknown>; readonly at: number }>();

/**
 * Opens the shared SSH connection to a host, or waits for an attempt that is in progress. Without
 * this step, concurrent commands would each open a connection, and `ufw limit` refuses the sixth
 * connection and sshd the eleventh (MaxStartups in sshd_config(5)). If ssh cannot connect, all
 * waiting commands fail with that error.
 */
async function awaitSharedConnection(
  { interpreter: [ssh = "", ...login] }: HostShell,
  options: Limits,
): Promise<void> {
  const key = login.join(" ");
  const known = openings.get(key);
  const isShared =
    known !== undefined && Date.now() - known.at < (SSH_CONTROL_PERSIST_SEC * 1_000) / 2;
  const opening = isShared
    ? known
    : { done: run(ssh, [...login, "true"], { ...options, input: "" }), at: Date.now() };
  openings.set(key, opening);
  const aborted = new Promise((resolve) =>
    options.signal?.addEventListener("abort", resolve, { once: true }),
  );
  await Promise.race([opening.done, aborted]).catch((error) => {
    if (openings.get(key) === opening) openings.delete(key);
    // Opening the shared SSH connection failed. Rethrow only if ssh itself failed, or if this
    // command started the attempt and the attempt timed out. If another command started the
    // attempt, this command's own timeout may not have expired yet. If the login shell is broken,
    // each command reports that error when it runs.
    if (error.code === SSH_FAILED || (error instanceof TimeoutError && !isShared)) throw error;
  });
}

/**
 * Stops sharing the SSH connection to a host, so that later commands log in again, even in other
 * processes. Commands that are already using the shared connection keep running.
 */
export async function stopSharingSshConnection(access: HostAccess): Promise<void> {
  const [ssh = "", ...login] = shellOn(access).interpreter;
  openings.delete(login.join(" "));
  // `ssh -O stop` fails if no shared connection exists. Ignore the failure, because that is the
  // desired state.
  await runOrUndefined(ssh, ["-O", "stop", ...login], { timeoutMs: STOP_MS });
}

const STOP_MS = 5_000;

/**
 * Returns the host with an absolute path for its SSH key file. The configured path may be relative
 * to the checkout or start with `~/`.
 */
export const withAbsoluteKeyFile = <T extends Pick<SshTarget, "keyFile">>(host: T): T =>
  host.keyFile === undefined
    ? host
    : { ...host, keyFile: resolve(PROJECT, host.keyFile.replace(/^~(?=\/)/, accountHome)) };

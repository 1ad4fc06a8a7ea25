import { resolve } from "node:path";
import {
  type HostShell,
  type Limits,
  runScript,
  type ShellOutput,
  SSH_FAILED,
  sshShell,
  textOf,
} from "../../components/host-script/hostShell.ts";
import { KEPT_SEC, type SshTarget, sshOptions } from "../../components/host-script/sshOptions.ts";
import { type CommandFailure, run, TimeoutError } from "../../components/lib/util/run.ts";
import type { HostAccess } from "../../stacks/settings/access.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { accountHome } from "../../toolchain/home.ts";
import { runOrUndefined } from "../../toolchain/run.ts";

/**
 * The shell on a host, as root if its settings say so. `first` are ssh options that take
 * precedence.
 */
export function shellOn(access: HostAccess, first: readonly string[] = []): HostShell {
  const { jump, sudo, slowness } = access;
  const options = sshOptions({ ...inCheckout(access), jump: jump && inCheckout(jump) });
  return { ...sshShell(access, [...first, ...options]), sudo, slowness };
}

/**
 * Runs a sh script on a host; throws if it fails. Without `first`, all scripts share one connection
 * (ssh(1), ControlMaster).
 */
export async function askOverSsh(
  access: HostAccess,
  script: string,
  limits: Limits = {},
  first: readonly string[] = [],
): Promise<ShellOutput> {
  const shell = shellOn(access, first);
  try {
    if (first.length === 0 && !limits.signal?.aborted) await opened(shell, limits);
    return await runScript(shell, script, limits);
  } catch (error) {
    // With a kept connection, OpenSSH drops the errors of the ssh that connects through a jump host
    // (sshconnect.c).
    if (!access.jump || !/UNKNOWN port \d+/.test((error as CommandFailure).stderr ?? ""))
      throw error;
    throw new Error(
      `jump host ${access.jump.address} did not connect to ${access.address}:${access.port}; npx lab doctor says why`,
      { cause: error },
    );
  }
}

/** The same, for its output as text. */
export const runOverSsh = (...asked: Parameters<typeof askOverSsh>): Promise<string> =>
  askOverSsh(...asked).then(textOf);

/** Opened connections, and when. */
const openings = new Map<string, { readonly done: Promise<unknown>; readonly at: number }>();

/**
 * Waits for the connection to a host, which all commands then share. Otherwise each of many
 * concurrent commands would open its own: `ufw limit` refuses the sixth, and sshd the eleventh
 * (MaxStartups in sshd_config(5)). A failure of ssh is that of all these commands.
 */
async function opened(
  { interpreter: [ssh = "", ...login] }: HostShell,
  options: Limits,
): Promise<void> {
  const key = login.join(" ");
  const known = openings.get(key);
  const isShared = known !== undefined && Date.now() - known.at < (KEPT_SEC * 1_000) / 2;
  const opening = isShared
    ? known
    : { done: run(ssh, [...login, "true"], { ...options, input: "" }), at: Date.now() };
  openings.set(key, opening);
  const aborted = new Promise((resolve) =>
    options.signal?.addEventListener("abort", resolve, { once: true }),
  );
  await Promise.race([opening.done, aborted]).catch((error) => {
    if (openings.get(key) === opening) openings.delete(key);
    // Another command may have more time, and each reports a login shell that fails.
    if (error.code === SSH_FAILED || (error instanceof TimeoutError && !isShared)) throw error;
  });
}

/**
 * Makes later commands log in again, also those of other processes. Commands that use the shared
 * connection now go on.
 */
export async function stopSharing(access: HostAccess): Promise<void> {
  const [ssh = "", ...login] = shellOn(access).interpreter;
  openings.delete(login.join(" "));
  // This fails if no connection is shared, which is the goal.
  await runOrUndefined(ssh, ["-O", "stop", ...login], { timeoutMs: STOP_MS });
}

const STOP_MS = 5_000;

/**
 * Makes the path of a host's key file absolute: it may be relative to the checkout, or to the home.
 */
export const inCheckout = <T extends Pick<SshTarget, "keyFile">>(host: T): T =>
  host.keyFile === undefined
    ? host
    : { ...host, keyFile: resolve(PROJECT, host.keyFile.replace(/^~(?=\/)/, accountHome)) };

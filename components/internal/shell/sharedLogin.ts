import { setTimeout } from "node:timers/promises";
import { cached } from "../util/objects.ts";
import { run } from "../util/run.ts";
import { type HostShell, runCommand } from "./hostShell.ts";

const POLL_MS = 100;
const CHECK_MS = 5_000;
const LOGIN_MS = 30_000;

// Two commands that start at once would both log in, and a host may limit the rate of logins.

const isShared = ({ interpreter }: HostShell): boolean =>
  interpreter.includes("ControlMaster=auto");

function isOpen({
  interpreter: [program = "", ...args],
  environment,
}: HostShell): Promise<boolean> {
  return run(program, ["-O", "check", ...args], { env: environment, timeoutMs: CHECK_MS }).then(
    () => true,
    () => false,
  );
}

/** Waits until other `work` has opened the SSH connection that a shell shares, or has ended. */
export async function awaitSharedLogin(shell: HostShell, work: Promise<unknown>): Promise<void> {
  if (!isShared(shell)) return;
  const ended = Promise.allSettled([work]).then(() => true);
  while (!(await isOpen(shell))) {
    if (await Promise.race([ended, setTimeout(POLL_MS, false)])) return;
  }
}

const openings = new Map<string, Promise<unknown>>();

/** Opens the SSH connection that a shell shares. The shell's next command reports a failed login. */
export async function openSharedLogin(shell: HostShell): Promise<void> {
  if (!isShared(shell)) return;
  const key = JSON.stringify(shell.interpreter);
  const timeoutMs = LOGIN_MS * (shell.slowness ?? 1);
  const open = () =>
    Promise.allSettled([runCommand({ ...shell, sudo: false }, ["true"], { timeoutMs })]).finally(
      () => openings.delete(key),
    );
  await cached(openings, key, open);
}

import { setTimeout } from "node:timers/promises";
import { run } from "../util/run.ts";
import type { HostShell } from "./hostShell.ts";

const POLL_MS = 100;
const CHECK_MS = 5_000;

/**
 * Waits until other `work` has opened the SSH connection that a shell shares, or has ended. Two
 * commands that start at once would both log in, and a host may limit the rate of logins.
 */
export async function awaitSharedLogin(
  { interpreter, environment }: HostShell,
  work: Promise<unknown>,
): Promise<void> {
  const [program = "", ...args] = interpreter;
  if (!args.includes("ControlMaster=auto")) return;
  const ended = Promise.allSettled([work]).then(() => true);
  const isOpen = (): Promise<boolean> =>
    run(program, ["-O", "check", ...args], { env: environment, timeoutMs: CHECK_MS }).then(
      () => true,
      () => false,
    );
  while (!(await isOpen())) {
    if (await Promise.race([ended, setTimeout(POLL_MS, false)])) return;
  }
}

import { readFileSync } from "node:fs";
import pRetry from "p-retry";
import { errorTail, run } from "../components/internal/util/run.ts";
import { runOrUndefined, which } from "./run.ts";
import { SetupError, say } from "./step.ts";

/**
 * How long to wait for another apt process, such as a new machine's first unattended upgrade, to
 * release apt's locks. Hosts wait as long (components/host/library/apt.sh).
 */
const LOCK_TIMEOUT_MIN = 10;

/**
 * Throws a {@link SetupError} unless this process can install Debian packages, which requires root
 * and apt-get. `what` names the missing software for the error message.
 */
export async function requireAptAccess(what: string): Promise<void> {
  const lacks: string[] = [];
  const uid = process.getuid?.();
  if (uid !== 0) lacks.push(`root (this is user ${uid ?? "unknown"})`);
  if (!which("apt-get")) lacks.push(`apt-get (this is ${distribution()})`);
  if (lacks.length > 0) {
    throw new SetupError(
      `missing: ${what}; installing it requires ${lacks.join(" and ")}: install it by hand`,
    );
  }
}

function distribution(): string {
  try {
    return (
      /^PRETTY_NAME="?([^"\n]+)/m.exec(readFileSync("/etc/os-release", "utf8"))?.[1] ??
      "an unknown system"
    );
  } catch {
    return process.platform;
  }
}

/**
 * Installs Debian packages without their recommended packages. Runs `apt-get update` first if apt's
 * package lists are missing.
 */
export async function aptInstall(packages: readonly string[]): Promise<void> {
  const install = ["install", "--no-install-recommends", ...packages];
  const until = Date.now() + LOCK_TIMEOUT_MIN * 60_000;
  try {
    if ((await runOrUndefined("apt-get", ["-qq", ...install, "--simulate"])) === undefined)
      await aptGet(["update"], until);
    await aptGet(install, until).catch(async () => {
      // apt's package lists may name versions that the mirror no longer has, so update and retry.
      await aptGet(["update"], until);
      await aptGet(install, until);
    });
  } catch (error) {
    throw new SetupError(
      `apt-get could not install ${packages.join(", ")}:\n${errorTail(error, 8)}`,
    );
  }
}

/**
 * Runs apt-get, and retries while another apt process holds a lock, which is common just after
 * boot. apt's option DPkg::Lock::Timeout is not enough, because the option covers only one of apt's
 * locks.
 */
async function aptGet(args: readonly string[], until: number): Promise<void> {
  const env = { DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" };
  await pRetry(() => run("apt-get", ["-qq", ...args], { env }), {
    retries: Number.POSITIVE_INFINITY,
    maxRetryTime: Math.max(0, until - Date.now()),
    minTimeout: 2_000,
    factor: 1,
    shouldRetry({ error, attemptNumber }) {
      const lockError = /Could not get lock .*/.exec(errorTail(error))?.[0];
      if (lockError === undefined) return false;
      const waits = `waits up to ${LOCK_TIMEOUT_MIN} minutes for another apt process`;
      if (attemptNumber === 1) say(`apt-get ${args[0]} ${waits}: ${lockError}`);
      return true;
    },
  });
}

import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { errorTail, run } from "../components/lib/util/run.ts";
import { runOrUndefined, which } from "./run.ts";
import { SetupError, say } from "./step.ts";

/** Time to wait for another apt process. */
const LOCK_TIMEOUT_MS = 300_000;

/**
 * Throws a {@link SetupError} unless this process can install Debian packages (root and apt-get);
 * `what` names what is missing.
 */
export async function canUseApt(what: string): Promise<void> {
  const lacks = [
    ...(process.getuid?.() === 0 ? [] : [`root (this is user ${process.getuid?.() ?? "unknown"})`]),
    ...(which("apt-get") ? [] : [`apt-get (this is ${distribution()})`]),
  ];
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
 * Installs Debian packages without recommended ones; runs `apt-get update` first if the package
 * lists are missing.
 */
export async function aptInstall(packages: readonly string[]): Promise<void> {
  const install = ["install", "--no-install-recommends", ...packages];
  const until = Date.now() + LOCK_TIMEOUT_MS;
  try {
    if ((await runOrUndefined("apt-get", ["-qq", ...install, "--simulate"])) === undefined)
      await aptGet(["update"], until);
    await aptGet(install, until).catch(async () => {
      // Existing lists may be outdated and name versions that the mirror no longer has.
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
 * Runs apt-get, and waits while another apt process runs, as on a machine that has just started.
 * DPkg::Lock::Timeout covers only one of apt's locks.
 */
async function aptGet(args: readonly string[], until: number): Promise<void> {
  for (let waits = false; ; waits = true) {
    try {
      await run("apt-get", ["-qq", ...args], {
        env: { DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" },
      });
      return;
    } catch (error) {
      const held = /Could not get lock .*/.exec(errorTail(error))?.[0];
      if (held === undefined || Date.now() > until) throw error;
      if (!waits) say(`apt-get ${args[0]} is waiting for another apt process: ${held}`);
      await setTimeout(2_000);
    }
  }
}

import type { Check } from "../../../stacks/checks/kinds.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { HostSessions } from "../../hosts/session.ts";
import { sessionsWithAbortSignal } from "../../hosts/sessions.ts";
import type { ProbeResult } from "./from.ts";
import { kindOf } from "./kinds.ts";

export const TIMEOUT_SEC = 20;

/** Returns the factor by which timeouts are multiplied for the slowest host; at least 1. */
export const maxHostSlowness = (hosts: Readonly<Record<string, HostAccess>>): number =>
  Math.max(1, ...Object.values(hosts).map(({ slowness = 1 }) => slowness));

/**
 * Returns the timeout of a check, in seconds. The timeout is scaled for the environment's slowest
 * host, because a check may use any host.
 */
export const checkTimeoutSec = (
  hosts: Readonly<Record<string, HostAccess>>,
  timeoutSec = TIMEOUT_SEC,
): number => timeoutSec * maxHostSlowness(hosts);

/**
 * Runs the probe of a check with a timeout. A missing or stopped container is a failed check, not
 * an error.
 */
export async function probe(
  check: Check,
  sessions: HostSessions,
  timeoutSec = TIMEOUT_SEC,
): Promise<ProbeResult> {
  const deadline = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const timedOut = new Promise<ProbeResult>((resolve) => {
    timer = setTimeout(() => {
      resolve({ passed: false, actual: `no answer in ${timeoutSec} s` });
      deadline.abort();
    }, timeoutSec * 1_000);
  });
  try {
    const { signal } = deadline;
    const slowness = Math.max(1, timeoutSec / TIMEOUT_SEC);
    return await Promise.race([
      kindOf(check).probe(check, sessionsWithAbortSignal(sessions, signal), signal, slowness),
      timedOut,
    ]);
  } catch (error) {
    if (error instanceof ProbeError) return { passed: false, actual: error.message };
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

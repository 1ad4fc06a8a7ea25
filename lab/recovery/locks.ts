import { hostname } from "node:os";
import { LabError } from "../hosts/errors.ts";
import { isPulumiCli, type Process } from "../hosts/processes.ts";

export interface Lock {
  /** The lock's path, or its URL in the backend. */
  readonly file: string;
  /** The time at which the lock was taken. */
  readonly since: Date;
  /** The process that took the lock. Undefined if the lock file cannot be parsed. */
  readonly owner?: { readonly pid: number; readonly user: string; readonly host: string };
}

/**
 * How much later than its lock a process may appear to have started, because the kernel reports
 * process start times imprecisely.
 */
const SLACK_MS = 2000;

/**
 * Returns the running Pulumi process that holds a local lock. The process must have started before
 * the lock was taken, which rules out a reused process id.
 */
export const lockHolder = ({ owner, since }: Lock, all: readonly Process[]): Process | undefined =>
  all.find(
    (each) =>
      each.pid === owner?.pid && isPulumiCli(each) && each.started <= since.getTime() + SLACK_MS,
  );

/**
 * Throws if a Pulumi run may still hold a lock on the stack. A lock counts as held if its process
 * is still running, if the lock was taken on another machine, or if processes cannot be listed.
 */
export function refuseHeldLocks(
  stack: string,
  locks: readonly Lock[],
  all: readonly Process[] | undefined,
  backendUrl: string,
): void {
  for (const lock of locks) {
    const { owner, file, since } = lock;
    if (owner && owner.host !== hostname()) {
      throw new LabError(
        `environment ${stack} was locked ${age(since)} ago by process ${owner.pid} ` +
          `of ${owner.user} on the host ${owner.host}; check on that host whether ` +
          `it still runs (ps ${owner.pid}), and if it does not, remove ${file}`,
      );
    }
    if (!all) {
      throw new LabError(
        `environment ${stack} was locked ${age(since)} ago; check with ps whether ` +
          `pulumi still runs, and if it does not, remove ${file}`,
      );
    }
    const run = owner
      ? lockHolder(lock, all)
      : all.find((each) => isPulumiCli(each) && usesBackend(each, backendUrl));
    if (run) {
      throw new LabError(
        `environment ${stack} is being worked on by process ${run.pid} ` +
          `(${run.command.join(" ").slice(0, 120)}), ` +
          `which started ${age(new Date(run.started))} ago; ` +
          `wait for it, or stop it with kill -INT ${run.pid}`,
      );
    }
  }
}

const usesBackend = ({ environment }: Process, backendUrl: string): boolean =>
  environment.PULUMI_BACKEND_URL === backendUrl;

/** Formats the time elapsed since `then` in seconds, minutes or hours, such as `45 s` or `3 h`. */
export function age(then: Date, now = Date.now()): string {
  const seconds = Math.max(0, Math.round((now - then.getTime()) / 1000));
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}

/** Reads the locks from the error with which a self-managed backend refuses a second run. */
export function locksInError(message: string): Lock[] {
  const lines = message.matchAll(/^ +(.+): created by (.*)@(\S*) \(pid (\d+)\) at (\S+)$/gm);
  return [...lines].map(([, file = "", user = "", host = "", pid, time = ""]) => ({
    file,
    since: new Date(time),
    owner: { pid: Number(pid), user, host },
  }));
}

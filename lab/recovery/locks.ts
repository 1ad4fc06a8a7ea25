import { hostname } from "node:os";
import {
  isPulumiCli,
  type Process,
  seesAllProcesses,
  visibleProcesses,
} from "../hosts/processes.ts";
import { type Sharing, sharingOf } from "./sharing.ts";

export interface Lock {
  /** The lock's path, or its URL in the backend. */
  readonly file: string;
  readonly since: Date;
  /** The process that took the lock. Undefined if the lock file cannot be parsed. */
  readonly owner?: { readonly pid: number; readonly user: string; readonly host: string };
}

/**
 * How much later than its lock a process may appear to have started, because the kernel reports
 * process start times imprecisely.
 */
const SLACK_MS = 2000;

/** What this machine can tell about running processes. */
export interface ProcessView {
  readonly hostName: string;
  /** Undefined on a system without Linux's /proc. */
  readonly processes: readonly Process[] | undefined;
  /** False in a container, which does not see the processes of other containers. */
  readonly isWhole: boolean;
  sharingOf(file: string): Sharing;
}

export const ownProcessView = (): ProcessView => ({
  hostName: hostname(),
  processes: visibleProcesses(),
  isWhole: seesAllProcesses(),
  sharingOf,
});

export type LockVerdict =
  | { readonly kind: "held"; readonly run: Process }
  | { readonly kind: "stale" }
  | { readonly kind: "unproven"; readonly why: string };

/** Decides whether the run that has taken a lock is alive. A missing process proves little. */
export function judgeLock(lock: Lock, backend: string, view: ProcessView): LockVerdict {
  const { owner } = lock;
  const unproven = (why: string): LockVerdict => ({ kind: "unproven", why });
  if (!owner && !backend.startsWith("file:"))
    return unproven("the backend does not say who runs the update");
  if (owner && owner.host !== view.hostName) return unproven("that is another machine");
  if (!view.processes) return unproven("this system does not list its processes");
  const runs = view.processes.filter((each) => mayHold(each, lock, backend));
  const run = runs.find(({ started }) => !owner || started <= lock.since.getTime() + SLACK_MS);
  if (run) return { kind: "held", run };
  // Start times move with the clock, so a run that seems newer than the lock may have taken it.
  if (runs.length > 0)
    return unproven("a run with that id seems newer than the lock, but the clock may have changed");

  // The machines and containers of a CI service often come from one image, with one host name.
  const sharing = view.sharingOf(lock.file);
  if (sharing === "network")
    return unproven("another machine with this host name may use the backend");
  const init = view.processes.find(({ pid }) => pid === 1);
  const isOlderThanLock = init !== undefined && init.started + SLACK_MS < lock.since.getTime();
  return view.isWhole || (sharing === "own" && isOlderThanLock)
    ? { kind: "stale" }
    : unproven("another container with this host name may use the backend");
}

function mayHold(run: Process, { owner }: Lock, backend: string): boolean {
  if (!owner) return isPulumiCli(run) && usesBackend(run, backend);
  const hasId = run.pid === owner.pid || run.pidInContainer === owner.pid;
  // Packages rename the CLI, as Nix does to `.pulumi-wrapped`.
  return hasId && run.program.includes("pulumi");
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

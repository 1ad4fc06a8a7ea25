import { existsSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { poll } from "../../components/internal/index.ts";

/** A process on this machine, as read from /proc (proc_pid_stat(5)). */
export interface Process {
  readonly pid: number;
  /** The id by which a process in a container knows itself. */
  readonly pidInContainer?: number | undefined;
  readonly parent: number;
  readonly session: number;
  /** When the process started, in milliseconds since the epoch. */
  readonly started: number;
  /**
   * The file name of the process's executable. For another user's process, whose executable is
   * hidden, the process name that the kernel reports.
   */
  readonly program: string;
  /** The process's command line, or an empty list if the process has exited. */
  readonly command: readonly string[];
  /**
   * The process's working directory and environment variables. Both are empty for another user's
   * process.
   */
  readonly cwd: string;
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * The clock ticks per second in which /proc reports times. The value is a kernel constant
 * (USER_HZ).
 */
const TICKS = 100;
/**
 * How long a process gets to exit after SIGTERM before it receives SIGKILL. An interrupted script
 * needs this time to remove what it was creating.
 */
const GRACE_MS = 10_000;
const POLL_MS = 100;

/** Lists the processes on this machine. Returns undefined on a system without Linux's /proc. */
export const visibleProcesses = (): Process[] | undefined =>
  existsSync("/proc/stat") ? processes() : undefined;

/** The kernel gives its first PID namespace a fixed number (PROC_PID_INIT_INO). */
const MACHINES_NAMESPACE = "pid:[4026531836]";

/** False in a container, and if /proc hides the processes of other users (hidepid in proc(5)). */
export const seesAllProcesses = (): boolean =>
  readOrDefault("", () => readlinkSync("/proc/self/ns/pid")) === MACHINES_NAMESPACE &&
  readOrDefault("", () => readFileSync("/proc/1/stat", "utf8")) !== "";

let bootTime: number | undefined;

/** The kernel's value moves with the clock, but the start time of a process must stay the same. */
function readBootTime(): number {
  bootTime ??= Number(/^btime (\d+)$/m.exec(readFileSync("/proc/stat", "utf8"))?.[1]) * 1000;
  return bootTime;
}

export function processes(): Process[] {
  const boot = readBootTime();
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => readProcess(pid, boot) ?? []);
}

function readProcess(pid: string, boot: number): Process | undefined {
  const file = (name: string) => join("/proc", pid, name);
  try {
    const stat = readFileSync(file("stat"), "utf8");
    // The process name in /proc/PID/stat is in parentheses and may contain any character, so split
    // the fields only after the last closing parenthesis.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const strings = (name: string) =>
      readOrDefault("", () => readFileSync(file(name), "utf8"))
        .split("\0")
        .filter(Boolean);
    const kernelName = stat.slice(stat.indexOf("(") + 1, stat.lastIndexOf(")"));
    const innerPid = /^NSpid:\t.*\t(\d+)$/m.exec(readFileSync(file("status"), "utf8"))?.[1];
    return {
      pid: Number(pid),
      pidInContainer: innerPid === undefined ? undefined : Number(innerPid),
      parent: Number(fields[1]),
      session: Number(fields[3]),
      started: boot + (Number(fields[19]) * 1000) / TICKS,
      program: readOrDefault(kernelName, () =>
        basename(readlinkSync(file("exe")).replace(/ \(deleted\)$/, "")),
      ),
      command: strings("cmdline"),
      cwd: readOrDefault("", () => readlinkSync(file("cwd"))),
      environment: Object.fromEntries(
        strings("environ").map((line) => line.split(/=(.*)/s, 2) as [string, string]),
      ),
    };
  } catch {
    return undefined;
  }
}

function readOrDefault<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

export const isPulumiCli = ({ program }: Process): boolean => program === "pulumi";

/** True if the process is a Pulumi plugin: a resource provider or a language host. */
const isPlugin = ({ program }: Process): boolean => /^pulumi-(resource|language)-/.test(program);

/**
 * The checkout and the Pulumi backend that together identify which Pulumi processes belong to this
 * project.
 */
export interface RunOwner {
  readonly checkout: string;
  readonly backendUrl: string;
}

/**
 * Returns the processes left behind by a killed Pulumi CLI: the orphaned plugins of this checkout
 * and backend, and the plugins' descendants. A running CLI is always in the same process session
 * (setsid(2)) as its plugins. So a plugin counts as orphaned if its parent is init or is in another
 * session, as is a session manager that adopted the plugin.
 */
export function orphans(all: readonly Process[], { checkout, backendUrl }: RunOwner): Process[] {
  const byPid = new Map(all.map((process) => [process.pid, process]));
  const isOurs = ({ cwd, environment }: Process) =>
    (cwd === checkout || cwd.startsWith(`${checkout}/`)) &&
    (environment.PULUMI_BACKEND_URL ?? "") === backendUrl;
  const isOrphaned = ({ parent, session }: Process) =>
    parent === 1 || byPid.get(parent)?.session !== session;
  const withChildren = (process: Process): Process[] => [
    process,
    ...all.filter(({ parent }) => parent === process.pid).flatMap(withChildren),
  ];
  return all
    .filter((process) => isPlugin(process) && isOurs(process) && isOrphaned(process))
    .flatMap(withChildren);
}

/**
 * Terminates exactly the given processes, first with SIGTERM and then with SIGKILL. Returns the
 * processes that are still running afterwards.
 */
export async function terminateProcesses(targets: readonly Process[]): Promise<Process[]> {
  signal(targets, "SIGTERM");
  const left = await waitForExit(targets);
  signal(left, "SIGKILL");
  return waitForExit(left);
}

const waitForExit = (targets: readonly Process[]): Promise<Process[]> =>
  poll(() => running(targets), {
    until: (left) => left.length === 0,
    end: Date.now() + GRACE_MS,
    pauseMs: POLL_MS,
  });

/**
 * Returns the given processes that are still running. A zombie, or a PID that another process has
 * reused, counts as exited.
 */
function running(some: readonly Process[]): Process[] {
  const now = new Map(processes().map((process) => [process.pid, process]));
  return some.filter(
    ({ pid, started }) => now.get(pid)?.started === started && now.get(pid)?.command.length,
  );
}

function signal(some: readonly Process[], name: NodeJS.Signals): void {
  for (const { pid } of running(some)) {
    try {
      process.kill(pid, name);
    } catch {
      // The process has already exited or belongs to another user. Ignore the error, because the
      // caller checks afterwards which processes are still running.
    }
  }
}

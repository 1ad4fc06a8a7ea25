import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { run } from "../util/run.ts";
import { connection, perRun } from "./sdk.ts";

// Pulumi tells a program neither its command nor whether a plan binds the run. So this file reads
// the command line of the CLI, which is an ancestor of the program, or a child of an inline program.

export interface Process {
  readonly pid: number;
  readonly parentPid: number;
  readonly words: readonly string[];
}

function processInProc(pid: string): Process[] {
  try {
    const [, parentPid] = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
    const words = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
    return [{ pid: Number(pid), parentPid: Number(parentPid), words }];
  } catch {
    return []; // The process has ended, or belongs to another user.
  }
}

/** Slim Linux images have no `ps`, and macOS has no /proc. */
async function listProcesses(): Promise<Process[]> {
  if (process.platform === "linux") {
    const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
    return pids.flatMap(processInProc);
  }
  const listing = await run("ps", ["-A", "-ww", "-o", "pid=", "-o", "ppid=", "-o", "args="]);
  return listing.split("\n").map((line) => {
    const [pid, parentPid, ...words] = line.trim().split(/\s+/);
    return { pid: Number(pid), parentPid: Number(parentPid), words };
  });
}

/** Returns the arguments of the CLI. A process with several inline programs gets those of all. */
export function cliArgumentsIn(processes: readonly Process[], ownPid: number): string[] {
  const isCli = ({ words }: Process): boolean => basename(words[0] ?? "") === "pulumi";
  const servers = processes
    .filter((each) => each.parentPid === ownPid && isCli(each))
    .filter(({ words }) => words.some((word) => word.startsWith("--client")));
  if (servers.length > 0) return servers.flatMap(({ words }) => words.slice(1));

  const byPid = new Map(processes.map((each) => [each.pid, each]));
  let ancestor = byPid.get(ownPid);
  while (ancestor && ancestor.pid > 0 && !isCli(ancestor)) ancestor = byPid.get(ancestor.parentPid);
  return ancestor?.words.slice(1) ?? [];
}

const cliArguments = perRun(
  async (): Promise<string[]> =>
    connection() ? cliArgumentsIn(await listProcesses(), process.pid) : [],
);

const isOn = (value = ""): boolean => /^(1|true)$/i.test(value);

/** With `--strict` or PULUMI_EXPERIMENTAL, `up` follows the plan of its own preview. */
export function involvesPlan(words: readonly string[], env: NodeJS.ProcessEnv): boolean {
  const hasPlanFile = words.some((word) => /^--(save-)?plan(=|$)/.test(word));
  if (hasPlanFile || env.PULUMI_OPTION_PLAN || env.PULUMI_OPTION_SAVE_PLAN) return true;
  const isStrict = words.some((word) => /^--strict(=true)?$/.test(word));
  return isStrict || isOn(env.PULUMI_OPTION_STRICT) || isOn(env.PULUMI_EXPERIMENTAL);
}

/** True if this run saves a plan, or follows a plan. */
export const isPlannedRun = async (): Promise<boolean> =>
  involvesPlan(await cliArguments(), process.env);

/** True if `--run-program` runs the program for a refresh or a destroy. */
export const isRefreshOrDestroy = async (): Promise<boolean> => {
  const commands = /^(up|update|preview|pre|refresh|destroy|down|dn)$/;
  const command = (await cliArguments()).find((word) => commands.test(word));
  return /^(refresh|destroy|down|dn)$/.test(command ?? "");
};

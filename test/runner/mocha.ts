import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { scratchFolder } from "../support/workshop.ts";
import type { Count } from "./count.ts";
import type { Suite } from "./suites.ts";

/** What all suites of a run have in common. */
export interface Run {
  /** Mocha's options that select tests by their titles. */
  readonly filter: readonly string[];
  /** Ends the current test of each suite. Its hooks still remove what it has made. */
  readonly signal: AbortSignal;
}

/** Where a suite runs. */
export interface Place {
  /**
   * The command that enters a world.
   * @default - none: on this machine's engine
   */
  readonly inside?: readonly string[];
  /**
   * Whether its output is printed at once at its end, because others run beside it.
   * @default false
   */
  readonly buffered?: boolean;
}

/** Runs a suite in a process of its own, whose reporter writes the counts to a file. */
export async function runSuite({ name, files }: Suite, { filter, signal }: Run, place: Place = {}): Promise<Count> {
  const folder = scratchFolder();
  const [counts, log] = [join(folder, "counts.json"), join(folder, "log")];
  const output = place.buffered ? openSync(log, "w") : "inherit";
  const mocha = ["mocha", "--reporter", "test/runner/reporter.ts", ...filter, ...files];
  // Signals of the terminal would end nsenter at once, and those of the reporter must reach only what mocha has started.
  const [program = "", ...args] = place.inside ? [...place.inside, "setsid", "--wait", ...mocha] : mocha;
  const env = { ...process.env, COUNT_FILE: counts };
  const child = spawn(program, args, { stdio: ["pipe", output, output], env, detached: true });
  // The end of its input interrupts it, also if this process is killed.
  const interrupt = () => child.stdin?.end();
  signal.addEventListener("abort", interrupt);
  const [code] = await once(child, "exit").finally(() => signal.removeEventListener("abort", interrupt));
  if (output !== "inherit") {
    closeSync(output);
    console.log(readFileSync(log, "utf8").trimEnd());
  }
  return countOf(name, counts, code);
}

function countOf(title: string, file: string, code: number | null): Count {
  const unknown = { title, reason: `mocha ended with the exit code ${code}; its output tells why` };
  try {
    const count = JSON.parse(readFileSync(file, "utf8")) as Count;
    // Some failures belong to no test, and only mocha's exit code reports them.
    return count.failures.length === 0 && code !== 0 ? { ...count, failures: [unknown] } : count;
  } catch {
    return { passed: 0, failures: [unknown] };
  }
}

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import { PROJECT } from "../../../toolchain/environment.ts";
import type { Environment } from "./environment.ts";

/** A command that runs in a process group of its own. */
export interface Running {
  readonly pid: number;
  /** Waits until its output matches. */
  readonly saw: (pattern: RegExp) => Promise<void>;
  /** Its exit code; null if a signal ended it. */
  readonly ended: Promise<number | null>;
}

export function begin({ env }: Environment, program: string, ...args: readonly string[]): Running {
  const child = spawn(program, args, { cwd: PROJECT, env: { ...process.env, ...env }, detached: true });
  let text = "";
  const outputs = [child.stdout, child.stderr];
  for (const output of outputs) output.on("data", (part) => (text += part));
  const ended = once(child, "exit").then(([code]) => {
    for (const output of outputs) output.destroy(); // its orphans hold them open
    return code;
  });
  return {
    pid: child.pid ?? assert.fail(program),
    ended,
    saw: async (pattern) => {
      for (; !pattern.test(text); await setTimeout(20)) {
        assert.ok(child.exitCode === null && child.signalCode === null, `ended without ${pattern}:\n${text}`);
      }
    },
  };
}

/** Runs `pulumi COMMAND` on an environment. */
export const beginPulumi = (lab: Environment, command: "up" | "destroy", ...options: readonly string[]): Running =>
  begin(lab, "pulumi", command, "--yes", "--skip-preview", "--non-interactive", "--stack", lab.name, ...options);

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { PROJECT } from "../../../toolchain/environment.ts";
import type { Environment } from "./environment.ts";

/** The exit code and the output of a finished command. */
export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `lab COMMAND ENVIRONMENT ARGUMENTS` as a user does, without a TTY. */
export async function labCommand(
  { name, env }: Environment,
  command: string,
  ...args: string[]
): Promise<Outcome> {
  const child = spawn(process.execPath, [join(PROJECT, "lab", "main.js"), command, name, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, ...env },
  });
  const ended = new Promise<number | null>((resolve) => child.on("exit", resolve));
  const [code, stdout, stderr] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
  return { code, stdout, stderr };
}

/**
 * Runs `lab recover` and asserts that every check passes afterwards. The recovery plan must include
 * the given step ids in the given order.
 */
export async function runRecoverAndAssert(lab: Environment, ...steps: string[]): Promise<void> {
  const plan = steps.length > 0 ? await plannedRecoverySteps(lab) : [];
  assert.deepEqual(
    plan.filter((id) => steps.includes(id)),
    steps,
  );
  const { code, stdout, stderr } = await labCommand(lab, "recover", "--yes");
  assert.match(stdout, / recovered: \d+ passed, 0 failed/, stdout + stderr);
  assert.equal(code, 0);
}

/** Returns the ids of the steps that `lab recover` would take. */
export async function plannedRecoverySteps(lab: Environment): Promise<string[]> {
  const { stdout, stderr } = await labCommand(lab, "recover", "--json");
  assert.notEqual(stdout, "", stderr);
  return JSON.parse(stdout).steps.map(({ id }: { id: string }) => id);
}

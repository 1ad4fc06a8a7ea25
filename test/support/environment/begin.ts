import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { PROJECT } from "../../../toolchain/environment.ts";
import { stateFile } from "../../../toolchain/fileBackend.ts";
import type { Environment } from "./environment.ts";

/** The path of the wrapper script that `npx pulumi` runs. */
export const NPX_PULUMI = join(PROJECT, "toolchain", "commands", "pulumi.sh");

/** A command that runs in the background, in a separate session and process group. */
export interface Running {
  readonly pid: number;
  /**
   * Waits until the Pulumi state shows that the command has started or finished the operation on a
   * resource whose URN matches.
   */
  readonly began: (operation: "creating" | "deleting", urn: RegExp) => Promise<void>;
  /** Returns true if the Pulumi state records a resource whose URN matches. */
  readonly has: (urn: RegExp) => boolean;
  /** Resolves to the command's exit code, or to null if a signal killed the command. */
  readonly ended: Promise<number | null>;
}

interface State {
  readonly resources: readonly { readonly urn: string }[];
  readonly pending_operations: readonly {
    readonly type: string;
    readonly resource: { readonly urn: string };
  }[];
}

const EMPTY: State = { resources: [], pending_operations: [] };

/**
 * Reads a Pulumi state file. Returns undefined if the file is unreadable, as happens while Pulumi
 * replaces the file.
 */
function readState(file: string): State | undefined {
  try {
    return { ...EMPTY, ...JSON.parse(readFileSync(file, "utf8")).checkpoint.latest };
  } catch {
    return undefined;
  }
}

export function begin(
  { name, env }: Environment,
  program: string,
  ...args: readonly string[]
): Running {
  const read = () => readState(stateFile(fileURLToPath(env.PULUMI_BACKEND_URL ?? ""), name));
  const before = read() ?? EMPTY;
  const child = spawn(program, args, {
    cwd: PROJECT,
    env: { ...process.env, ...env },
    detached: true,
  });
  let text = "";
  const outputs = [child.stdout, child.stderr];
  for (const output of outputs) output.on("data", (part) => (text += part));
  const ended = once(child, "exit").then(([code]) => {
    // Orphaned child processes of the command would keep the pipes open.
    for (const output of outputs) output.destroy();
    return code;
  });
  return {
    pid: child.pid ?? assert.fail(program),
    ended,
    has: (pattern) => read()?.resources.some(({ urn }) => pattern.test(urn)) ?? false,
    began: async (operation, pattern) => {
      const known = (state: State) => state.resources.filter(({ urn }) => pattern.test(urn)).length;
      const hasBegun = (state: State) =>
        state.pending_operations.some(
          ({ type, resource }) => type === operation && pattern.test(resource.urn),
        ) || known(state) !== known(before);
      for (; !hasBegun(read() ?? before); await setTimeout(50)) {
        assert.ok(
          child.exitCode === null && child.signalCode === null,
          `ended before ${operation} ${pattern}:\n${text}`,
        );
      }
    },
  };
}

/** Starts `pulumi up` or `pulumi destroy` on an environment, without waiting for the result. */
export const beginPulumi = (
  lab: Environment,
  command: "up" | "destroy",
  ...options: readonly string[]
): Running =>
  begin(
    lab,
    "pulumi",
    command,
    "--yes",
    "--skip-preview",
    "--non-interactive",
    "--stack",
    lab.name,
    ...options,
  );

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

/** What `npx pulumi` runs. */
export const NPX_PULUMI = join(PROJECT, "toolchain", "commands", "pulumi.sh");

/** A command that runs in a session of its own. */
export interface Running {
  readonly pid: number;
  /**
   * Waits until the state says that it has begun, or finished, an operation on a resource whose URN
   * matches.
   */
  readonly began: (operation: "creating" | "deleting", urn: RegExp) => Promise<void>;
  /** Whether the state has a resource whose URN matches. */
  readonly has: (urn: RegExp) => boolean;
  /** Its exit code; null if a signal ended it. */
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

/** Undefined while the file is being replaced. */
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
    for (const output of outputs) output.destroy(); // its orphans hold them open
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

/** Runs `pulumi COMMAND` on an environment. */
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

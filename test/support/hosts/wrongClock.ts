import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Environment } from "../environment/environment.ts";
import type { TestStack } from "../stacks/stack.ts";
import { scratchFolder } from "../workshop.ts";

/**
 * Returns a script that replaces `date` to simulate a clock that is `aheadSec` seconds ahead. A
 * negative value simulates a clock that is behind.
 */
export const shiftedDate = (aheadSec: number): string =>
  `if [ "$*" = +%s ]; then echo $(($(/bin/date +%s) + ${aheadSec})); else exec /bin/date "$@"; fi`;

/**
 * Returns an environment variable that shifts the time reported by `date`. A test cannot set the
 * real clock instead, because all containers share the real clock with this machine.
 */
function wrongDate(aheadSec: number): Record<string, string> {
  const folder = scratchFolder();
  writeFileSync(join(folder, "date"), `#!/bin/sh\n${shiftedDate(aheadSec)}\n`, { mode: 0o755 });
  return { PATH: [folder, process.env.PATH].join(delimiter) };
}

/** Returns environment variables that shift the time reported by Node.js and by `date`. */
function wrongClock(aheadSec: number): Record<string, string> {
  const preload = join(scratchFolder(), "clock.cjs");
  writeFileSync(
    preload,
    `const realNow = Date.now;\nDate.now = () => realNow() + ${aheadSec * 1_000};\n`,
  );
  return {
    ...wrongDate(aheadSec),
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --require ${preload}`,
  };
}

async function withVariables<T>(
  { workspace }: TestStack,
  variables: Record<string, string>,
  use: () => Promise<T>,
): Promise<T> {
  const { envVars } = workspace;
  workspace.envVars = { ...envVars, ...variables };
  try {
    return await use();
  } finally {
    workspace.envVars = envVars;
  }
}

/** Calls `use` while the stack's scripts on this machine see a clock that is `aheadSec` ahead. */
export const withShiftedDate = <T>(
  stack: TestStack,
  aheadSec: number,
  use: () => Promise<T>,
): Promise<T> => withVariables(stack, wrongDate(aheadSec), use);

/**
 * Calls `use` with a version of the environment whose `pulumi` and `lab` commands see a clock that
 * is `aheadSec` seconds ahead.
 */
export function withWrongClock<T>(
  lab: Environment,
  aheadSec: number,
  use: (lab: Environment) => Promise<T>,
): Promise<T> {
  const clock = wrongClock(aheadSec);
  return withVariables(lab.stack, clock, () => use({ ...lab, env: { ...lab.env, ...clock } }));
}

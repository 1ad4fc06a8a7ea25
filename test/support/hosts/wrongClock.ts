import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Environment } from "../environment/environment.ts";
import { scratchFolder } from "../workshop.ts";

/**
 * A script that stands in for `date` on a machine whose clock is ahead by this many seconds, or
 * behind if they are negative.
 */
export const shiftedDate = (aheadSec: number): string =>
  `if [ "$*" = +%s ]; then echo $(($(/bin/date +%s) + ${aheadSec})); else exec /bin/date "$@"; fi`;

/**
 * Environment variables that shift the clock of Node.js and of `date`. Containers share the real
 * clock, so a test cannot set that one.
 */
function wrongClock(aheadSec: number): Record<string, string> {
  const folder = scratchFolder();
  writeFileSync(join(folder, "date"), `#!/bin/sh\n${shiftedDate(aheadSec)}\n`, { mode: 0o755 });
  const preload = join(folder, "clock.cjs");
  writeFileSync(
    preload,
    `const realNow = Date.now;\nDate.now = () => realNow() + ${aheadSec * 1_000};\n`,
  );
  return {
    PATH: [folder, process.env.PATH].join(delimiter),
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --require ${preload}`,
  };
}

/**
 * Calls `use` while the environment's Pulumi and lab commands have a clock that is ahead by this
 * many seconds.
 */
export async function withWrongClock<T>(
  lab: Environment,
  aheadSec: number,
  use: (lab: Environment) => Promise<T>,
): Promise<T> {
  const { workspace } = lab.stack;
  const { envVars } = workspace;
  const clock = wrongClock(aheadSec);
  workspace.envVars = { ...envVars, ...clock };
  try {
    return await use({ ...lab, env: { ...lab.env, ...clock } });
  } finally {
    workspace.envVars = envVars;
  }
}

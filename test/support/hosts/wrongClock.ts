import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Environment } from "../environment/environment.ts";
import { scratchFolder } from "../workshop.ts";

/**
 * Returns a script that replaces `date` to simulate a clock that is `aheadSec` seconds ahead. A
 * negative value simulates a clock that is behind.
 */
export const shiftedDate = (aheadSec: number): string =>
  `if [ "$*" = +%s ]; then echo $(($(/bin/date +%s) + ${aheadSec})); else exec /bin/date "$@"; fi`;

/**
 * Returns environment variables that shift the time reported by Node.js and by `date`. A test
 * cannot set the real clock instead, because all containers share the real clock with this machine.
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
 * Calls `use` with a version of the environment whose `pulumi` and `lab` commands see a clock that
 * is `aheadSec` seconds ahead.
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

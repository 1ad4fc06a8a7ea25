import { run } from "../../../components/lib/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import type { Environment } from "./environment.ts";

/**
 * Runs the CLI itself on an environment, without the guards and the short display of `npx pulumi`.
 */
export const plainPulumi = (
  lab: Environment,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<string> =>
  run("pulumi", [...args, "--stack", lab.name], {
    cwd: PROJECT,
    env: { ...lab.env, PULUMI_OPTION_SUPPRESS_OUTPUTS: undefined, ...env },
  });

/** Without the progress lines of a pipe, whose number depends on the machine's speed. */
export const linesOf = (printed: string): string[] =>
  printed.split("\n").filter((line) => !line.startsWith("@ "));

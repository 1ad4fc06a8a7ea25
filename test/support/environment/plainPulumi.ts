import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import type { Environment } from "./environment.ts";

/**
 * Runs the Pulumi CLI directly on an environment, without the safety checks and the shortened
 * output that the `npx pulumi` wrapper adds.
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

/**
 * Splits Pulumi's output into lines, and drops the progress lines (`@ ...`) that Pulumi prints to a
 * pipe. The number of progress lines depends on the machine's speed.
 */
export const linesOf = (printed: string): string[] =>
  printed.split("\n").filter((line) => !line.startsWith("@ "));

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "../components/internal/util/run.ts";

/**
 * A benchmark's Pulumi project, which is run through the Pulumi CLI. The project's state and
 * settings are stored in a scratch folder.
 */
export interface Project {
  /** Creates the benchmark's Pulumi stack with the given settings. */
  readonly begin: (settings: Readonly<Record<string, string>>) => Promise<void>;
  /** Runs `pulumi COMMAND`. The commands `up` and `destroy` skip their preview. */
  readonly call: (command: "up" | "preview" | "destroy", ...args: string[]) => Promise<string>;
  /** Runs any program in the project's folder, with the variables that lead to the state. */
  readonly inProject: (program: string, ...args: string[]) => Promise<string>;
  /** Removes the benchmark's Pulumi stack, even if its state still lists resources. */
  readonly end: () => Promise<unknown>;
}

/**
 * Returns functions that run the Pulumi project in `folder`, with the Pulumi state stored under
 * `work`. Aborting `signal` kills the running Pulumi command.
 */
export function benchmarkProject(folder: URL, work: string, signal: AbortSignal): Project {
  const state = join(work, "state");
  mkdirSync(state, { recursive: true });
  // Unset the performance variables that dockernet's setup adds, to measure a default Pulumi CLI.
  const untuned = { PULUMI_PARALLEL: undefined, NODE_COMPILE_CACHE: undefined, GOGC: undefined };
  const environment = {
    ...untuned,
    PULUMI_BACKEND_URL: `file://${state}`,
    PULUMI_CONFIG_PASSPHRASE: "bench",
  };
  const options = { cwd: fileURLToPath(folder), env: environment };
  const pulumi = (...args: string[]) =>
    run(process.env.DOCKERNET_PULUMI ?? "pulumi", [...args, "--non-interactive"], {
      ...options,
      signal,
    });
  const file = ["--config-file", join(work, "Pulumi.bench.yaml")];
  return {
    async begin(settings) {
      await pulumi("stack", "init", "bench");
      for (const [key, value] of Object.entries(settings)) {
        await pulumi("config", "set", key, value, "--stack", "bench", ...file);
      }
    },
    call(command, ...args) {
      const unattended = command === "preview" ? [] : ["--yes", "--skip-preview"];
      return pulumi(command, ...unattended, ...args, "--stack", "bench", ...file);
    },
    inProject: (program, ...args) => run(program, args, { ...options, signal }),
    end: () =>
      run("pulumi", ["stack", "rm", "bench", "--yes", "--force", "--non-interactive"], options),
  };
}

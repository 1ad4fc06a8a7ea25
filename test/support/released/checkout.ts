import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorTail, run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { GO_COMPILER_FLAGS } from "../../../toolchain/offline/build.ts";
import { pulumiHome } from "../../../toolchain/plugins.ts";
import { copyCheckout } from "../clone.ts";
import { scratchFolder } from "../workshop.ts";

const MINUTE = 60_000;

/**
 * A simulated user's clone for upgrade tests. The clone starts at a released commit, and `pull`
 * upgrades the clone to this checkout.
 */
export interface Checkout {
  /**
   * The clone's folder, named `dockernet`. The parent folder is temporary too, so tests can put
   * programs that use the clone next to the clone.
   */
  readonly folder: string;
  /** Writes the settings file of an environment. */
  readonly settle: (environment: string, settings: Readonly<Record<string, unknown>>) => void;
  /**
   * Runs shell commands in the clone, and returns the output. If a command fails, the error
   * contains the last lines of output.
   */
  readonly shell: (commands: string) => Promise<string>;
  /** Replaces the clone's tracked files with the files of this checkout, as `git pull` would. */
  readonly pull: () => Promise<void>;
  readonly remove: () => void;
}

/** Unpacks the files of a commit into a temporary folder, and returns the folder. */
export async function releasedSources(commit: string): Promise<string> {
  const folder = scratchFolder();
  await run("sh", ["-euc", 'git archive "$1" | tar -x -C "$2"', "sh", commit, folder], {
    cwd: PROJECT,
  });
  return folder;
}

export async function checkOut(commit: string): Promise<Checkout> {
  const scratch = mkdtempSync(join(tmpdir(), `dockernet-${commit}-`));
  const folder = join(scratch, "dockernet");
  // Hide this checkout's commands and Pulumi state from the clone. Keep this checkout's Node.js on
  // PATH, because with npm 9 and 10 a release cannot find the Node.js that the release installs.
  const foreign = Object.keys(process.env).filter((name) => /^(PULUMI|DOCKERNET|npm)_/.test(name));
  const path = (process.env.PATH ?? "")
    .split(":")
    .filter((each) => !each.endsWith("node_modules/.bin"));
  const env: NodeJS.ProcessEnv = {
    ...Object.fromEntries(foreign.map((name) => [name, undefined])),
    PATH: path.join(":"),
    // A release builds its providers from source, so pass this checkout's Go compiler flags.
    GOFLAGS: [process.env.GOFLAGS, ...GO_COMPILER_FLAGS].join(" "),
  };
  const shell: Checkout["shell"] = (commands) =>
    run("sh", ["-euc", commands], { cwd: folder, env, timeoutMs: 15 * MINUTE }).catch((error) => {
      const output = [error.stdout ?? "", errorTail(error, 40)].join("\n");
      const lastLines = output.split("\n").slice(-60).join("\n");
      throw new Error(`${commands}, at ${commit}:\n${lastLines}`);
    });
  await run("git", ["clone", "--quiet", "--shared", "--no-checkout", PROJECT, folder]);
  await run("git", ["-C", folder, "checkout", "--quiet", commit]);
  return {
    folder,
    shell,
    settle: (environment, settings) => {
      const config = Object.fromEntries(
        Object.entries(settings).map(([key, value]) => [`dockernet:${key}`, value]),
      );
      const file = join(folder, "stacks", `Pulumi.${environment}.yaml`);
      writeFileSync(file, JSON.stringify({ config }));
    },
    pull: async () => {
      // After the upgrade, the clone must use the same providers as this test run. Official
      // providers may be installed in a non-default PULUMI_HOME, so pass that folder on.
      const providers = pulumiHome();
      if (providers?.built === false) env.PULUMI_HOME = providers.home;
      await run("git", ["-C", folder, "rm", "-r", "--quiet", "."]);
      await copyCheckout(folder);
    },
    remove: () => rmSync(scratch, { recursive: true }),
  };
}

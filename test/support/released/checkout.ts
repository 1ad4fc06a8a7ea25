import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorTail, run } from "../../../components/lib/util/run.ts";
import { COMPILER } from "../../../offline/build.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { pulumiHome } from "../../../toolchain/plugins.ts";
import { copyCheckout } from "../clone.ts";

const MINUTE = 60_000;

/**
 * A user's clone of the project, in which an environment is made with a released commit and goes on
 * with this checkout.
 */
export interface Checkout {
  /**
   * The clone's folder, which is called `dockernet`; beside it is room for programs that use it.
   */
  readonly folder: string;
  /** Writes the settings file of an environment. */
  readonly settle: (environment: string, settings: Readonly<Record<string, unknown>>) => void;
  /** Runs a command line as its user does. Returns its output; an error has its last lines. */
  readonly shell: (commands: string) => Promise<string>;
  /** Replaces all tracked files by those of this checkout, as `git pull` does. */
  readonly pull: () => Promise<void>;
  readonly remove: () => void;
}

export async function checkOut(commit: string): Promise<Checkout> {
  const scratch = mkdtempSync(join(tmpdir(), `dockernet-${commit}-`));
  const folder = join(scratch, "dockernet");
  // Neither the commands nor the state of this checkout. Its Node.js stays: with npm 9 and 10 a
  // release does not find its own.
  const foreign = Object.keys(process.env).filter((name) => /^(PULUMI|DOCKERNET|npm)_/.test(name));
  const path = (process.env.PATH ?? "")
    .split(":")
    .filter((each) => !each.endsWith("node_modules/.bin"));
  const env: NodeJS.ProcessEnv = {
    ...Object.fromEntries(foreign.map((name) => [name, undefined])),
    PATH: path.join(":"),
    // A release builds its own providers.
    GOFLAGS: [process.env.GOFLAGS, ...COMPILER].join(" "),
  };
  const shell: Checkout["shell"] = (commands) =>
    run("sh", ["-euc", commands], { cwd: folder, env, timeoutMs: 15 * MINUTE }).catch((error) => {
      const said = [error.stdout ?? "", errorTail(error, 40)]
        .join("\n")
        .split("\n")
        .slice(-60)
        .join("\n");
      throw new Error(`${commands}, at ${commit}:\n${said}`);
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
      // It continues on the providers of this run, also if they are official ones in another home
      // than the usual.
      const providers = pulumiHome();
      if (providers?.built === false) env.PULUMI_HOME = providers.home;
      await run("git", ["-C", folder, "rm", "-r", "--quiet", "."]);
      await copyCheckout(folder);
    },
    remove: () => rmSync(scratch, { recursive: true }),
  };
}

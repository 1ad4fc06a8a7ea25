import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import type { Stack } from "@pulumi/pulumi/automation/index.js";
import { run } from "../../components/lib/util/run.ts";
import { plainStack } from "../../test/support/stacks/inlineStack.ts";
import { presentCli } from "../../toolchain/cli.ts";
import { pulumiHome } from "../../toolchain/plugins.ts";
import { VERSIONS } from "../../toolchain/versions.ts";
import { build, goProgramNamed } from "../build.ts";

/** A provider in its own Pulumi home, with its own state. */
export interface TestedProvider {
  /** Path of the program. */
  readonly path: string;
  /** A folder used only by this run; contains the state. */
  readonly work: string;
  readonly makeStack: (name: string) => Promise<Stack>;
  /** The schema that the provider returns. */
  readonly schema: () => Promise<string>;
  /** Removes the folder, and restores the environment. */
  readonly close: () => void;
}

/**
 * Installs a provider in a separate home: the one that this machine uses, official or not, so that
 * the same tests hold for both. With `fromSource`, the stand-in in any case.
 */
export async function bringProvider(
  name: "docker" | "command",
  scratch: string,
  fromSource = false,
): Promise<TestedProvider> {
  const version = `v${VERSIONS[name]}`;
  const work = join(tmpdir(), scratch);
  mkdirSync(work, { mode: 0o700 });
  const env = {
    PULUMI_HOME: join(work, "home"),
    PULUMI_BACKEND_URL: `file://${work}`,
    PULUMI_CONFIG_PASSPHRASE: "test",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
  };
  const installed = join(
    pulumiHome()?.home ?? "",
    "plugins",
    `resource-${name}-${version}`,
    `pulumi-resource-${name}`,
  );
  const path = fromSource ? await build(goProgramNamed(name), console) : installed;
  const cli = (await presentCli())?.pulumi ?? assert.fail("there is no CLI; run npm run setup");
  const before = process.env.PATH;
  process.env.PATH = [dirname(cli), before].join(delimiter);
  await run("pulumi", ["plugin", "install", "resource", name, version, "--file", path], { env });
  return {
    path,
    work,
    makeStack: (stackName) =>
      plainStack(`${name}-provider`, stackName, mkdtempSync(join(work, "program-")), env),
    // In a folder that is a program and a package, as this project, the CLI refuses to choose one.
    schema: () => run("pulumi", ["package", "get-schema", path], { env, cwd: work }),
    close: () => {
      process.env.PATH = before;
      rmSync(work, { recursive: true, force: true });
    },
  };
}

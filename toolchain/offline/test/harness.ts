import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import type { Stack } from "@pulumi/pulumi/automation/index.js";
import { run } from "../../../components/internal/util/run.ts";
import { plainStack } from "../../../test/support/stacks/inlineStack.ts";
import { presentCli } from "../../cli.ts";
import { pulumiHome } from "../../plugins.ts";
import { VERSIONS } from "../../versions.ts";
import { build, goProgramNamed } from "../build.ts";

/** A provider under test, installed in a separate Pulumi home with a separate state backend. */
export interface TestedProvider {
  /** The path of the provider's binary. */
  readonly path: string;
  /** The scratch folder of this test run, which contains the Pulumi home and state. */
  readonly work: string;
  readonly makeStack: (name: string) => Promise<Stack>;
  /** Returns the provider's schema as JSON text. */
  readonly schema: () => Promise<string>;
  /** Removes the scratch folder and restores PATH. */
  readonly close: () => void;
}

/**
 * Installs a provider in a separate Pulumi home. By default this is the provider that the machine
 * uses, official or stand-in, so that the same tests cover both. With `fromSource`, the stand-in is
 * always used.
 */
export async function installTestedProvider(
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
    // Run in the scratch folder: the project's root is both a Pulumi program and a package, and the
    // CLI refuses to choose between them.
    schema: () => run("pulumi", ["package", "get-schema", path], { env, cwd: work }),
    close: () => {
      process.env.PATH = before;
      rmSync(work, { recursive: true, force: true });
    },
  };
}

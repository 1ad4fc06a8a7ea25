import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import type { Fixture } from "../environment/drift.ts";
import { testStack } from "../stacks/stack.ts";
import { workshop } from "../workshop.ts";
import { installPackage } from "./built.ts";
import { sourceHere } from "./examples.ts";
import { writeProject } from "./installed.ts";

/**
 * Deploys a program that uses only the installed npm package, as the fixture for the drift tests of
 * the calling `describe` block.
 */
export function packageFixture(): () => Fixture {
  const { name, subnet, work, keyFile } = workshop();
  let fixture: Fixture;

  before(async () => {
    const { program: workDir } = await installPackage(work);
    writeProject(workDir, "index.mjs");
    copyFileSync(new URL("./drifting.mjs", import.meta.url), join(workDir, "index.mjs"));
    const envVars = {
      PULUMI_BACKEND_URL: `file://${work}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
      PREFIX: `${name}-`,
      SUBNET: subnet,
      LINKS_SUBNET: workshop().subnet,
      KEY_FILE: keyFile,
      SOURCES: JSON.stringify({ node: await sourceHere("node"), tiny: await sourceHere("tiny") }),
    };
    const stack = testStack(
      await LocalWorkspace.createStack({ stackName: name, workDir }, { envVars }),
    );
    fixture = { stack, prefix: envVars.PREFIX, keyFile };
    await stack.up();
  });
  after(() => fixture?.stack.destroy());
  return () => fixture;
}

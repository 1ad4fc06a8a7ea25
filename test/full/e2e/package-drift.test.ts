import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import { DRIFTS, itRepairs, type Scene } from "../../support/environment/drift.ts";
import { installPackage } from "../../support/package/built.ts";
import { sourceHere } from "../../support/package/examples.ts";
import { writeProject } from "../../support/package/installed.ts";
import { testStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

describe("drift in a program that has only the package", function () {
  this.timeout(900_000);
  const { name, subnet, work, keyFile } = workshop();
  let scene: Scene;

  before(async () => {
    const { program: workDir } = await installPackage(work);
    writeProject(workDir, "index.mjs");
    copyFileSync(new URL("../../support/package/drifting.mjs", import.meta.url), join(workDir, "index.mjs"));
    const envVars = {
      PULUMI_BACKEND_URL: `file://${work}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
      PREFIX: `${name}-`,
      SUBNET: subnet,
      LINKS_SUBNET: workshop().subnet,
      KEY_FILE: keyFile,
      SOURCES: JSON.stringify({ node: await sourceHere("node"), tiny: await sourceHere("tiny") }),
    };
    const stack = testStack(await LocalWorkspace.createStack({ stackName: name, workDir }, { envVars }));
    scene = { stack, prefix: envVars.PREFIX, keyFile };
    await stack.up();
  });
  after(() => scene?.stack.destroy());

  // The first has scripts here and over SSH, and containers. Twice, because a repair must not hide the same drift later.
  itRepairs(() => scene, DRIFTS.slice(0, 1), 2);
});

import assert from "node:assert/strict";
import { rmSync, symlinkSync, writeFileSync } from "node:fs";
import { LocalWorkspace, type Stack } from "@pulumi/pulumi/automation/index.js";
import { PROJECT } from "../../../toolchain/environment.ts";
import { naming } from "../../support/assertions.ts";
import { writeFiles } from "../../support/compose/projects.ts";
import { scratchFolder } from "../../support/workshop.ts";

// The user's component exists before any of dockernet's resources.
const PROGRAM = `import * as pulumi from "@pulumi/pulumi";
  import { HostScript } from "${PROJECT}/components/index.ts";
  const parent = new pulumi.ComponentResource("my:index:Site", "site");
  const script = new URL("step.sh", import.meta.url);
  new HostScript("kept", { script }, { parent });
  if (!new pulumi.Config().getBoolean("drop")) new HostScript("pending", { script }, { parent });`;

describe("a pending creation inside a user's own component", function () {
  this.timeout(120_000);
  let stack: Stack;

  before(async () => {
    const workDir = scratchFolder();
    writeFiles(workDir, {
      "Pulumi.yaml":
        "name: site\nmain: index.mjs\nruntime: {name: nodejs, options: {typescript: false}}\n",
      "index.mjs": PROGRAM,
      "step.sh": "check() { :; }\nup() { :; }\ndown() { :; }\n",
    });
    symlinkSync(`${PROJECT}/node_modules`, `${workDir}/node_modules`);
    const envVars = {
      PULUMI_BACKEND_URL: `file://${scratchFolder()}`,
      PULUMI_CONFIG_PASSPHRASE: "",
    };
    stack = await LocalWorkspace.createStack({ stackName: "test", workDir }, { envVars });
    await stack.up();
    const { version, deployment } = await stack.exportStack();
    const isPending = ({ urn }: { urn: string }) => urn.endsWith("::pending");
    const { id: _, ...resource } = deployment.resources.find(isPending) ?? assert.fail();
    deployment.resources = deployment.resources.filter((each: { urn: string }) => !isPending(each));
    deployment.pending_operations = [{ type: "creating", resource }];
    // `pulumi stack import` would drop the pending operation.
    const file = `${envVars.PULUMI_BACKEND_URL.slice("file://".length)}/.pulumi/stacks/site/test.json`;
    writeFileSync(
      file,
      JSON.stringify({
        version,
        checkpoint: { stack: "organization/site/test", latest: deployment },
      }),
    );
    rmSync(`${file}.attrs`, { force: true });
  });

  it("fails a preview only if the program has dropped the resource", async () => {
    assert.equal((await stack.preview()).changeSummary.create, 1);
    await stack.setConfig("drop", { value: "true" });
    await assert.rejects(stack.preview(), naming("pending", "npx dockernet recover"));
  });
});

import assert from "node:assert/strict";
import { existsSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { LocalWorkspace, type Stack } from "@pulumi/pulumi/automation/index.js";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { naming } from "../../support/assertions.ts";
import { writeFiles } from "../../support/compose/projects.ts";
import { scratchFolder } from "../../support/workshop.ts";

// The user's component exists before any of dockernet's resources.
const PROGRAM = `import * as pulumi from "@pulumi/pulumi";
  import { HostScript } from "${PROJECT}/components/index.ts";
  const parent = new pulumi.ComponentResource("my:index:Site", "site");
  const step = (NAME) => new HostScript(NAME, { script: "step.sh", variables: { NAME } }, { parent });
  step("kept");
  if (!new pulumi.Config().getBoolean("drop")) step("pending");`;

const SCRIPT = `check() { :; }
up() { : >"$NAME"; }
holds() { [ -e "$NAME" ] || drifted gone; }
down() { rm -f "$NAME"; }
`;

describe("a pending creation in a user's own component, with main: src/ and the backend file://.", function () {
  this.timeout(120_000);
  const envVars = { PULUMI_BACKEND_URL: "file://.", PULUMI_CONFIG_PASSPHRASE: "" };
  let stack: Stack;
  let workDir: string;

  before(async () => {
    workDir = scratchFolder();
    writeFiles(workDir, {
      "Pulumi.yaml":
        "name: site\nmain: src/\nruntime: {name: nodejs, options: {typescript: false}}\n",
      "src/package.json": '{"type": "module"}',
      "src/index.js": PROGRAM,
      "src/step.sh": SCRIPT,
    });
    symlinkSync(`${PROJECT}/node_modules`, `${workDir}/node_modules`);
    stack = await LocalWorkspace.createStack({ stackName: "test", workDir }, { envVars });
    await stack.up();
    const { version, deployment } = await stack.exportStack();
    const isPending = ({ urn }: { urn: string }) => urn.endsWith("::pending");
    const { id: _, ...resource } = deployment.resources.find(isPending) ?? assert.fail();
    deployment.resources = deployment.resources.filter((each: { urn: string }) => !isPending(each));
    deployment.pending_operations = [{ type: "creating", resource }];
    // `pulumi stack import` would drop the pending operation.
    const file = `${workDir}/.pulumi/stacks/site/test.json`;
    writeFileSync(
      file,
      JSON.stringify({
        version,
        checkpoint: { stack: "organization/site/test", latest: deployment },
      }),
    );
    rmSync(`${file}.attrs`, { force: true });
  });

  after(() => stack.destroy());

  it("is only a warning in a preview that has dropped the resource, and fails that update", async () => {
    const declaring = await stack.preview();
    assert.equal(declaring.changeSummary.create, 1);
    assert.doesNotMatch(declaring.stdout, /may be running/);
    await stack.setConfig("drop", { value: "true" });
    const { stdout } = await stack.preview();
    assert.match(stdout, /warning: an update may be running: .*pending/);
    assert.doesNotMatch(stdout, /dockernet recover/);
    await assert.rejects(stack.up(), naming("pending", "npx dockernet recover"));
    assert.equal(existsSync(`${workDir}/src/.pulumi`), false);
  });

  it("is recorded by recover from its receipt, so that the next update removes its object", async () => {
    const command = [`${PROJECT}/lab/standalone.ts`, "recover", "--yes", "--stack", "test"];
    const env = { ...envVars, XDG_STATE_HOME: scratchFolder() };
    await run(process.execPath, command, { cwd: workDir, env });
    await stack.up();
    const objects = ["kept", "pending"].filter((name) => existsSync(`${workDir}/src/${name}`));
    assert.deepEqual(objects, ["kept"]);
  });
});

import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import { defaultPort, defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { type TestStack, testStack } from "../stacks/stack.ts";
import { objectsNamedLike, scratchFolder, uniqueName } from "../workshop.ts";
import { sourceHere } from "./examples.ts";
import { templateFromTarball, writeModule } from "./installed.ts";

/** Installs the packed package for the calling suite, in the template `project` and in the ES module `module`. */
export function packageUserOfSuite() {
  const name = uniqueName("test");
  const identity = { project: "package", stack: name };
  const port = defaultPort(identity, 0);
  const scratch = scratchFolder();
  const module = join(scratch, "module");
  const project = join(scratch, "project");
  const env: Record<string, string> = {
    PULUMI_BACKEND_URL: `file://${scratch}`,
    PULUMI_CONFIG_PASSPHRASE: "test",
    NAME: name,
    SUBNET: defaultSubnet(identity, 0),
    PORT: String(port),
  };

  before(async () => {
    env.SOURCE = JSON.stringify(await sourceHere("nginx"));
    await templateFromTarball(project, name);
    writeModule(module);
    symlinkSync(join(project, "node_modules"), join(module, "node_modules"));
  });

  /** Returns the Docker objects and network namespaces of this test that still exist. */
  const left = async () => {
    const namespaces = (await run("ip", ["netns", "list"]))
      .split("\n")
      .filter((each) => each.includes(name));
    return [...(await objectsNamedLike(name)), ...namespaces];
  };
  const stackIn = async (
    workDir: string,
    stackName: string,
    more: Record<string, string> = {},
  ): Promise<TestStack> =>
    testStack(
      await LocalWorkspace.createStack({ stackName, workDir }, { envVars: { ...env, ...more } }),
    );
  const fetched = (at: number) =>
    run("curl", ["-fsS", "--noproxy", "*", `http://127.0.0.1:${at}/`]);

  return { name, identity, port, module, project, env, left, stackIn, fetched };
}

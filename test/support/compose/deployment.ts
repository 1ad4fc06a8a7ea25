import assert from "node:assert/strict";
import { join } from "node:path";
import type { UpOptions } from "@pulumi/pulumi/automation/index.js";
import * as current from "../../../components/index.ts";
import { messageOf } from "../assertions.ts";
import { inlineStack } from "../stacks/inlineStack.ts";
import { unchanged } from "../stacks/previews.ts";
import { scratchFolder, uniqueName } from "../workshop.ts";
import { writeFiles } from "./projects.ts";

export type Deployment = Awaited<ReturnType<typeof makeDeployment>>;

/**
 * Creates a stack whose program deploys the Compose project in a temporary folder. `sh` runs a
 * script on the engine's host.
 */
export async function makeDeployment(
  sh: (script: string) => Promise<string>,
  host?: current.SshHost,
) {
  const name = uniqueName("test");
  const programFolder = scratchFolder();
  // Without a Pulumi.yaml, the providers of an inline program would run in the test's own folder.
  writeFiles(programFolder, { "Pulumi.yaml": { name: "compose", runtime: "nodejs" } });
  const stack = await inlineStack("compose", name, programFolder);
  const ofProject = `--all --filter label=com.docker.compose.project=${name}`;
  const deployment = {
    name,
    stack,
    programFolder,
    folder: join(scratchFolder(), name),
    args: {} as Partial<current.ComposeProjectArgs>,
    components: current as Pick<typeof current, "ComposeProject" | "RemoteEngine">,
    write(model: object, files: Parameters<typeof writeFiles>[1] = {}): void {
      writeFiles(deployment.folder, { "compose.yaml": model, ...files });
    },
    /** Continues in an empty folder, like a colleague. */
    clone(): void {
      deployment.folder = join(scratchFolder(), name);
    },
    up: async (options?: UpOptions) => ({ message: (await stack.up(options)).stdout }),
    preview: async () => ({ message: (await stack.preview()).stdout }),
    unchanged: (refresh = false) => unchanged({ stack }, { refresh }),
    /** Runs a command that must fail, and asserts that its output has no internals of Pulumi. */
    async failure(verb: "up" | "preview" = "up") {
      const message = await messageOf(stack[verb]());
      assert.doesNotMatch(message, /error serializing|dockernet-[0-9a-f]{10}"|at .*\/components\//);
      return { message };
    },
    exec: (service: string, script: string) =>
      sh(`docker exec ${name}-${service}-1 sh -ec '${script}'`),
    /** Returns a line for each container that changes if the container is replaced or restarted. */
    runs: (filter = "") =>
      sh(`docker ps --quiet ${ofProject} --filter name=${name}-${filter} |
        xargs -r docker inspect --format '{{.Name}} {{.State.Status}} {{.Id}} {{.State.StartedAt}}' | sort`),
    async remove(): Promise<void> {
      await stack.destroy();
      assert.equal(await deployment.runs(), "");
      await sh(`docker volume ls --quiet --filter name=${name} | xargs -r docker volume rm
        docker images --format '{{.Repository}}:{{.Tag}}' '${name}-*' | xargs -r docker image rm
        rm -rf /var/lib/dockernet/compose/${name}*`);
    },
  };
  stack.workspace.program = async () => {
    const { components, folder, args } = deployment;
    const options = host && new components.RemoteEngine("host", { host }).options;
    const files = [join(folder, "compose.yaml")];
    return {
      services: new components.ComposeProject("shop", { files, ...args }, options).services,
    };
  };
  return deployment;
}

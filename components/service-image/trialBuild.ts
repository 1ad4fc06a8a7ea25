import { fileURLToPath } from "node:url";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandOptions, ensureCommandProvider } from "../lib/pulumi/commandProvider.ts";
import { engineOf } from "../lib/pulumi/engine.ts";
import { IDLE, runCountOf } from "../lib/pulumi/onDemand.ts";
import { isOnOtherEngine } from "../lib/pulumi/otherEngine.ts";
import { recordedChild } from "../lib/pulumi/recorded.ts";
import { asRefusal, connection, possibleUrns, unknown, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { forTerminal } from "../lib/util/controlCharacters.ts";
import { run } from "../lib/util/run.ts";
import type { BuiltImage } from "./builtImage.ts";
import { dockerfilePathOf, stageContext } from "./stagedContext.ts";

// The Docker provider discards a build's output, and Pulumi ends the program as soon as the build
// fails. So a step first runs the build into the engine's build cache, and prints the output of the
// instruction that fails. The provider then builds from that cache, and alone decides on success.
//
// The cache serves a `COPY .` only if both builds get the context in the same way. The provider
// sends an archive to the API of a remote engine, and acts like `docker build` on the local engine.

const CLIENT = fileURLToPath(new URL("trialClient.js", import.meta.url));

/** Declares the step `NAME-trial`, which runs only if the Pulumi state lacks the image. */
export async function declareTrialBuild(
  component: pulumi.Resource,
  name: string,
  source: BuiltImage,
  imageName: string,
  dependsOn: pulumi.ResourceOptions["dependsOn"],
): Promise<void> {
  if (!connection()) return;
  const urns = await possibleUrns(component);
  const image = await recordedChild<{ name: string }>(urns, "docker:index/remoteImage:RemoteImage");
  const last = await recordedChild<{ create: string }>(urns, "command:local:Command", "-trial");
  const isBuilt = image?.name === imageName;
  if (isBuilt && !last) return;

  ensureCommandProvider(component, name);
  const declare = (args: local.CommandArgs, more?: pulumi.CustomResourceOptions) =>
    new local.Command(`${name}-trial`, args, {
      ...commandOptions(component),
      ...more,
      parent: component,
      dependsOn,
      additionalSecretOutputs: ["stdout"],
    });
  if (isBuilt) return void declare({}, IDLE);
  const command = {
    interpreter: [process.execPath, CLIENT],
    create: `trial ${runCountOf(last) + 1}`,
    logging: "none" as const,
  };
  if (pulumi.runtime.isDryRun())
    return void declare({ ...command, stdin: pulumi.output(unknown as string) });

  const engine = await engineOf(component);
  const usesApi = isOnOtherEngine(component) || !(await hasBuildKitCommand());
  const { remove, ...paths } = usesApi
    ? await stageContext(source).catch((error) => Promise.reject(asRefusal(error, component)))
    : { context: source.context, dockerfile: dockerfilePathOf(source), remove: undefined };
  const { target, buildArgs } = source;
  const request = JSON.stringify({ shell: engine?.shell, usesApi, ...paths, target, buildArgs });
  const step = declare({ ...command, stdin: pulumi.secret(request) });
  const [output, obstacle] = (await valueIfKnown([step.stdout, step.stderr]).finally(remove)) ?? [];
  if (output) await pulumi.log.warn(`the build has failed:\n${forTerminal(output)}`, component);
  else if (obstacle)
    await pulumi.log.info(`cannot follow the build: ${forTerminal(obstacle)}`, component);
}

/** From version 23 on, the docker command needs the plugin buildx to build with BuildKit. */
const hasBuildKitCommand = (): Promise<boolean> =>
  run("docker", ["build", "--help"], { env: { DOCKER_BUILDKIT: "1" } }).then(
    (help) => help.includes("--progress"),
    () => false,
  );

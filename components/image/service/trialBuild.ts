import { fileURLToPath } from "node:url";
import * as pulumi from "@pulumi/pulumi";
import { logWarning } from "../../internal/pulumi/log.ts";
import { isOnOtherEngine } from "../../internal/pulumi/otherEngine.ts";
import { asRefusal, connection } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { run } from "../../internal/util/run.ts";
import type { BuiltImage } from "./builtImage.ts";
import { clientStep } from "./clientStep.ts";
import { recordedImageOf } from "./recordedImage.ts";
import { dockerfilePathOf, stageContext } from "./stagedContext.ts";

// The Docker provider discards a build's output, and Pulumi ends the program as soon as the build
// fails. So a step first runs the build into the engine's build cache, and prints the output of the
// instruction that fails. The provider then builds from that cache, and alone decides on success.
// The price is that the context is sent twice, and that a failing instruction runs twice.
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
  const image = await recordedImageOf(component);
  const step = await clientStep(component, name, { suffix: "trial", client: CLIENT }, dependsOn);
  if (image?.name === imageName || !canBeTried(source)) return step.skip();
  const { target, buildArgs = {} } = source;
  const secrets = { DOCKERNET_BUILD_ARGS: JSON.stringify(buildArgs) };
  if (pulumi.runtime.isDryRun()) return void (await step.run({}, secrets));

  const usesApi =
    isOnOtherEngine(component) ||
    source.dockerfileText !== undefined ||
    !(await hasBuildKitCommand());
  const { remove, ...paths } = usesApi
    ? await stageContext(source).catch((error) => Promise.reject(asRefusal(error, component)))
    : { context: source.context, dockerfile: dockerfilePathOf(source), remove: undefined };
  const trial = { usesApi, ...paths, target };
  const { stdout: output, stderr: obstacle } = await step.run(trial, secrets).finally(remove);
  if (output) await logWarning(`the build has failed:\n${forTerminal(output)}`, component);
  else if (obstacle)
    await logWarning(
      `the trial build has failed without output: ${forTerminal(obstacle)}`,
      component,
    );
}

/** Without these options, a trial could fail where the build works, or fill no useful cache. */
const canBeTried = ({ providerInputs = {} }: BuiltImage): boolean =>
  Object.keys(providerInputs).every((key) => ["label", "tags"].includes(key));

/** From version 23 on, the docker command needs the plugin buildx to build with BuildKit. */
const hasBuildKitCommand = (): Promise<boolean> =>
  run("docker", ["build", "--help"], { env: { DOCKER_BUILDKIT: "1" } }).then(
    (help) => help.includes("--progress"),
    () => false,
  );

import { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { commandOptions } from "../../internal/pulumi/commandProvider.ts";
import { secretIf } from "../../internal/pulumi/gated.ts";
import { IDLE, runCountOf } from "../../internal/pulumi/onDemand.ts";
import { valueIfKnown, withFinalTransformation } from "../../internal/pulumi/sdk.ts";
import {
  readScriptWithoutComments,
  WITHOUT_DOCKER_DEFAULTS,
} from "../../internal/shell/scriptText.ts";
import { lastRunOfChild } from "../../internal/state/fromSdk.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import type { ContainerContext } from "./context.ts";

// Declares the helper steps of a `Container`: child resources that run before or after the
// `docker.Container`. Each step is named after the component, with a suffix such as `-ready`.

export const recordedStep = (
  { urns }: Pick<ContainerContext, "urns">,
  suffix: string,
): Promise<ScriptRun | undefined> => lastRunOfChild(urns, `-${suffix}`);

/**
 * Declares a helper step of a `Container`. The program's transformations may change the step's
 * options, but changes to the step's inputs are undone, because programs use transformations to add
 * inputs that are meant for the container.
 */
export function declareContainerStep<Args extends object, Made>(
  { component, name, opts }: ContainerContext,
  suffix: string,
  Kind: new (name: string, args: Args, opts: pulumi.CustomResourceOptions) => Made,
  args: Args,
  own: pulumi.CustomResourceOptions = {},
): Made {
  let props: pulumi.Inputs = {};
  const remember: pulumi.ResourceTransformation = (given) => {
    props = { ...given.props };
    return undefined;
  };
  const provider = (Kind as unknown) === local.Command ? commandOptions(component) : undefined;
  const options = {
    ...provider,
    parent: component,
    deletedWith: opts?.deletedWith,
    transformations: [remember],
    ...own,
  };
  const restore: pulumi.ResourceTransformation = ({ opts }) => ({
    props,
    opts: { ...opts, protect: own.protect ?? opts.protect },
  });
  return withFinalTransformation(
    component,
    restore,
    () => new Kind(`${name}-${suffix}`, args, options),
  );
}

const FUNCTIONS = readScriptWithoutComments(new URL("../watch/repair.sh", import.meta.url));

/**
 * Declares a Command resource that repairs a container with docker commands, and waits for the
 * resource. Most containers never need a repair, so the resource is first declared when there are
 * commands to run. From then on the resource is always declared, or the next update would show its
 * deletion as a change.
 */
export async function runRepairStep(
  context: ContainerContext,
  suffix: string,
  commands: readonly string[],
  dependsOn = context.opts?.dependsOn,
): Promise<void> {
  const last = await recordedStep(context, suffix);
  if (commands.length === 0 && !last) return;
  context.isRepaired = true;
  // The shell reveals how to reach the engine, and so is as secret as the provider's settings.
  const { interpreter = [], environment = {}, isSecret } = context.engine?.shell ?? {};
  const inputs = {
    interpreter: secretIf(isSecret, [...interpreter]),
    environment: secretIf(isSecret, environment),
    create: `sh -s ${suffix} ${runCountOf(last) + 1}`,
    stdin: [WITHOUT_DOCKER_DEFAULTS + FUNCTIONS, ...commands].join("\n"),
    logging: "stderr" as const,
  };
  const repairStep =
    commands.length > 0
      ? declareContainerStep(context, suffix, local.Command, inputs, { dependsOn })
      : declareContainerStep(context, suffix, local.Command, {}, IDLE);
  await valueIfKnown(repairStep.urn);
}

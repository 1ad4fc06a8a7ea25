import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { construct } from "../../internal/pulumi/construct.ts";
import { withFinalTransformation } from "../../internal/pulumi/sdk.ts";
import { veto } from "../../internal/pulumi/veto.ts";
import type { ContainerArgs } from "../args/args.ts";
import { isFromEarlierRelease, replacementProblem, warnIfLacksKill } from "../compat/index.ts";
import { completeInputs } from "../watch/completion.ts";
import type { FormerRun } from "../watch/stopped.ts";
import { type ChangeDetection, MISREAD_INPUTS } from "./changes.ts";
import { concealedInputs } from "./concealment.ts";
import { type ContainerContext, warnIfRenamed } from "./context.ts";
import { containerOptions } from "./options.ts";
import { takenPortProblem } from "./takenPorts.ts";
import {
  missingMountProblem,
  plainContainerProblem,
  refuseEarlyReplacement,
  type TakeOverPhase,
  takeOverPhaseOf,
} from "./takeOver.ts";
import type { KeptVolumes } from "./volumes.ts";

export async function declareContainer(
  context: ContainerContext,
  args: ContainerArgs,
  volumes: KeptVolumes,
  former: FormerRun | undefined,
): Promise<DeclaredContainer> {
  const { component, name, inputs } = context;
  const outOfTurn = await args.release?.awaitTurn(context);
  const takeOver = await takeOverPhaseOf(context);
  const isUpgrade = await isFromEarlierRelease(context);
  if (!takeOver) await warnIfLacksKill(context);
  const problem =
    volumes.problem ??
    outOfTurn ??
    (await creationProblem(context, takeOver)) ??
    (await takenPortProblem(context));
  const refusal = veto(`${name} can be created`, problem);

  const concealed = await concealedInputs(inputs, args);
  // The option also encrypts the outputs that the state already has for an unchanged container.
  const options = pulumi.mergeOptions(optionsOf(context, volumes, takeOver), {
    additionalSecretOutputs: Object.keys(concealed),
  });
  const completion = completeInputs(context, { args, volumes, former, isUpgrade, refusal });
  const container = withFinalTransformation(component, completion.transformation, () =>
    construct(docker.Container, name, { ...inputs, ...concealed }, options),
  );

  const { unlabelled, isTakenOver } = await completion.findings();
  if (takeOver === "record") await refuseEarlyReplacement(context, container);
  return { container, unlabelled, isUpgrade, isTakenOver };
}

export interface DeclaredContainer {
  readonly container: docker.Container;
  readonly unlabelled: ChangeDetection["unlabelled"];
  /**
   * True if an earlier dockernet release created the existing container. That release has already
   * waited for the container to become ready.
   */
  readonly isUpgrade: boolean;
  /**
   * True if this update takes over a container that no `Container` component created, and leaves
   * that container unchanged.
   */
  readonly isTakenOver: boolean;
}

function optionsOf(
  { component, inputs, opts, old }: ContainerContext,
  volumes: KeptVolumes,
  takeOver: TakeOverPhase,
): pulumi.CustomResourceOptions {
  // The engine cannot remove a memory reservation in place, so a change to the reservation replaces
  // the container. Apply that rule only if a reservation is or was set: Pulumi states of older
  // releases lack `memoryReservation`, and the provider's default would count as a change.
  const reservesMemory = inputs.memoryReservation !== undefined || Boolean(old?.memoryReservation);
  return pulumi.mergeOptions(containerOptions(component, opts), {
    dependsOn: volumes.record,
    replaceOnChanges: [...MISREAD_INPUTS, ...(reservesMemory ? ["memoryReservation"] : [])],
    // The first update that takes over an imported or plain `docker.Container` must not delete that
    // container. Without `deleteBeforeReplace`, a replacement that no preview caught fails on the
    // duplicate container name before anything is deleted.
    ...(takeOver === "record" && { deleteBeforeReplace: false }),
    // Give the container an explicit alias. Pulumi does not pass a component's alias for a plain
    // `docker.Container` on to the children, and passes on no alias once a failed update has
    // recorded the component in the state.
    ...(old && opts?.aliases && { aliases: [old.urn] }),
    ...(inputs.attach && { additionalSecretOutputs: ["containerLogs"] }),
  });
}

/**
 * Returns the reason why Pulumi must not create or replace the container in this update, or
 * undefined if doing so is safe.
 */
async function creationProblem(
  context: ContainerContext,
  takeOver: TakeOverPhase,
): Promise<string | undefined> {
  if (takeOver === "record") return undefined;
  const lostData =
    takeOver === "replace"
      ? await missingMountProblem(context)
      : await plainContainerProblem(context);
  if (lostData !== undefined) return lostData;
  await warnIfRenamed(context);
  return replacementProblem(context);
}

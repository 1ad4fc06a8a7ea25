import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { labelList } from "../lib/pulumi/labels.ts";
import {
  asRefusal,
  connection,
  deferredIgnoreChanges,
  withFinalTransformation,
} from "../lib/pulumi/sdk.ts";
import { veto } from "../lib/pulumi/veto.ts";
import { DIGESTS_LABEL } from "../lib/util/digest.ts";
import { replacementProblem } from "./adoption.ts";
import type { ContainerArgs } from "./args.ts";
import { type ChangeDetection, findChanges, labelledDigests, MISREAD_INPUTS } from "./changes.ts";
import { warnIfLacksKill } from "./compat/killCapability.ts";
import { type ContainerContext, warnIfRenamed } from "./context.ts";
import { containerOptions } from "./options.ts";
import { recordedStep } from "./steps.ts";
import type { FormerRun } from "./stopped.ts";
import {
  announceTakeOver,
  containerBeingTakenOver,
  missingMountProblem,
  plainContainerProblem,
  refuseEarlyReplacement,
  type TakeOverPhase,
  takeOverPhaseOf,
  unchangedDuringTakeOver,
} from "./takeOver.ts";
import { type KeptVolumes, withVolumes } from "./volumes.ts";

/**
 * Inputs whose changes Pulumi always ignores. The engine fills in `memorySwap`, and the other
 * inputs apply only when a container is created.
 */
const NEVER_COMPARED = ["mounts", "stopTimeout", "wait", "waitTimeout", "memorySwap"];

/** The label with the id of the failed job's container that a container replaces. */
const RETRY_LABEL = "dockernet.retry-of";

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

/**
 * Declares the component's `docker.Container`. The anonymous volumes and the label with the digests
 * of the inputs are added after the program's transformations have run, because a transformation
 * may change or ignore inputs.
 */
export async function declareContainer(
  context: ContainerContext,
  args: ContainerArgs,
  volumes: KeptVolumes,
  former: FormerRun | undefined,
): Promise<DeclaredContainer> {
  const { component, name, inputs, opts, old } = context;
  const outOfTurn = await args.release?.awaitTurn(context);
  const takeOver = await takeOverPhaseOf(context);
  const isUpgrade =
    old !== undefined &&
    labelledDigests(old) === undefined &&
    !(await recordedStep(context, "ready"));
  if (!takeOver) await warnIfLacksKill(context);
  const refusal = veto(
    `${name} can be created`,
    volumes.problem ?? outOfTurn ?? (await creationProblem(context, takeOver)),
  );
  // The engine cannot remove a memory reservation in place, so a change to the reservation replaces
  // the container. Apply that rule only if a reservation is or was set: Pulumi states of older
  // releases lack `memoryReservation`, and the provider's default would count as a change.
  const reservesMemory = inputs.memoryReservation !== undefined || Boolean(old?.memoryReservation);
  const options = pulumi.mergeOptions(containerOptions(component, opts), {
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

  // These labels are not part of the digests, so they never replace a container by themselves.
  const creationLabels = labelList(args.creationLabels ?? {});
  const failedJob = context.life.isRevived && args.job && old?.exitCode ? old : undefined;
  if (failedJob) creationLabels.push({ label: RETRY_LABEL, value: failedJob.id });

  let changes: Promise<ChangeDetection> | undefined;
  let isTakenOver = false;
  const compare = async (
    given: docker.ContainerArgs,
    opts: pulumi.CustomResourceOptions,
  ): Promise<ChangeDetection> => {
    const arriving = await containerBeingTakenOver(context, opts);
    if (!arriving) return findChanges(context, given, opts.ignoreChanges ?? []);
    isTakenOver = true;
    await announceTakeOver(context);
    return unchangedDuringTakeOver(arriving, given);
  };
  const complete: pulumi.ResourceTransformation = ({ props, opts }) => {
    // Under Pulumi's test mocks, do not add the label with the digests of the inputs: there is no
    // existing container to compare with, and a user's test expects exactly the labels that the
    // program set.
    if (!connection())
      return { props, opts: pulumi.mergeOptions(opts, { ignoreChanges: [...MISREAD_INPUTS] }) };
    const given = props as docker.ContainerArgs;
    const ignored = deferredIgnoreChanges();
    changes = compare(given, opts).catch((error) => Promise.reject(asRefusal(error, component)));
    const labels = changes.then(({ digests, ignoreChanges }) => {
      const keys = new Set([...ignoreChanges, ...NEVER_COMPARED]);
      if (failedJob) keys.delete("labels");
      // After a refresh, the provider would start every stopped container.
      if (former?.isFinished) keys.add("mustRun");
      ignored.fill([...keys]);
      return pulumi
        .all([given.labels, digests])
        .apply(([own = [], value]) => [...own, ...creationLabels, { label: DIGESTS_LABEL, value }]);
    });
    const envs = changes.then((found) => found.envs ?? given.envs);
    return {
      props: { ...props, labels, envs, mounts: withVolumes(given, volumes) },
      // The dockernet release at commit 42bc41b stored a different `replacementTrigger`, which
      // would replace the container. Send no trigger when upgrading from an earlier release,
      // because Pulumi treats a missing trigger as unchanged.
      opts: {
        ...opts,
        ...refusal,
        ignoreChanges: ignored.list,
        ...(isUpgrade && { replacementTrigger: undefined }),
      },
    };
  };
  const container = withFinalTransformation(
    component,
    complete,
    () => new docker.Container(name, inputs, options),
  );
  const unlabelled = (await changes)?.unlabelled;
  if (takeOver === "record") await refuseEarlyReplacement(context, container);
  return { container, unlabelled, isUpgrade, isTakenOver };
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

import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { warnIfLacksKill } from "../compat/killCapability.ts";
import { connection, lateList, transformedLast } from "../lib/pulumi/sdk.ts";
import { veto } from "../lib/pulumi/veto.ts";
import { DIGESTS_LABEL } from "../lib/util/digest.ts";
import { replacementProblem } from "./adoption.ts";
import { type ChangeDetection, findChanges, labelledDigests, MISREAD } from "./changes.ts";
import { type ContainerContext, warnIfRenamed } from "./context.ts";
import { containerOptions } from "./options.ts";
import { recordedStep } from "./steps.ts";
import {
  announceTakeOver,
  arrivingContainer,
  forgottenMount,
  leftAsItIs,
  plainPredecessor,
  refuseEarlyReplacement,
  type TakeOver,
  takeOverOf,
} from "./takeOver.ts";
import { type KeptVolumes, withVolumes } from "./volumes.ts";

/** Inputs for new containers only, and one that the engine fills in. */
const NEVER_COMPARED = ["mounts", "stopTimeout", "wait", "waitTimeout", "memorySwap"];

export interface DeclaredContainer {
  readonly container: docker.Container;
  readonly unlabelled: ChangeDetection["unlabelled"];
  /** True if an earlier release has made the existing container and found it ready. */
  readonly isUpgrade: boolean;
  /** True if this update takes a foreign container over, and leaves it as it is. */
  readonly isTakenOver: boolean;
}

/**
 * The container itself. Its volumes and digests are added after the program's transformations,
 * which may change inputs or ignore them.
 */
export async function declareContainer(
  context: ContainerContext,
  volumes: KeptVolumes,
): Promise<DeclaredContainer> {
  const { component, name, inputs, opts, old, urns } = context;
  const takeOver = await takeOverOf(context);
  const isUpgrade =
    old !== undefined &&
    labelledDigests(old) === undefined &&
    !(await recordedStep(context, "ready"));
  if (!takeOver) await warnIfLacksKill(context);
  const refusal = veto(`${urns[0]}`, volumes.problem ?? (await creationProblem(context, takeOver)));
  // The engine cannot remove a reservation. Older states lack this property, and the provider's
  // default would count as a change.
  const reservesMemory = inputs.memoryReservation !== undefined || Boolean(old?.memoryReservation);
  const options = pulumi.mergeOptions(containerOptions(component, opts), {
    dependsOn: volumes.record,
    replaceOnChanges: [...MISREAD, ...(reservesMemory ? ["memoryReservation"] : [])],
    // Without a preview, an early replacement then fails on the container's name, before anything
    // is deleted.
    ...(takeOver === "record" && { deleteBeforeReplace: false }),
    // Pulumi passes on neither the alias of a plain container, nor any alias once a failed update
    // has put this component in the state.
    ...(old && opts?.aliases && { aliases: [old.urn] }),
    ...(inputs.attach && { additionalSecretOutputs: ["containerLogs"] }),
  });

  let changes: Promise<ChangeDetection> | undefined;
  let isTakenOver = false;
  const compare = async (
    given: docker.ContainerArgs,
    opts: pulumi.CustomResourceOptions,
  ): Promise<ChangeDetection> => {
    const arriving = await arrivingContainer(context, opts);
    if (!arriving) return findChanges(context, given, opts.ignoreChanges ?? []);
    isTakenOver = true;
    await announceTakeOver(context);
    return leftAsItIs(arriving, given);
  };
  const complete: pulumi.ResourceTransformation = ({ props, opts }) => {
    // Mocks have no container to compare with, and a test expects the labels that its program has
    // given.
    if (!connection())
      return { props, opts: pulumi.mergeOptions(opts, { ignoreChanges: [...MISREAD] }) };
    const given = props as docker.ContainerArgs;
    const ignored = lateList();
    changes = compare(given, opts);
    const labels = changes.then(({ digests, ignoreChanges }) => {
      ignored.fill([...ignoreChanges, ...NEVER_COMPARED]);
      return pulumi
        .all([given.labels, digests])
        .apply(([own = [], value]) => [...own, { label: DIGESTS_LABEL, value }]);
    });
    const envs = changes.then((found) => found.envs ?? given.envs);
    return {
      props: { ...props, labels, envs, mounts: withVolumes(given, volumes) },
      // Release 42bc41b has stored another trigger. Pulumi takes no trigger for no change.
      opts: {
        ...opts,
        ...refusal,
        ignoreChanges: ignored.list,
        ...(isUpgrade && { replacementTrigger: undefined }),
      },
    };
  };
  const container = transformedLast(
    component,
    complete,
    () => new docker.Container(name, inputs, options),
  );
  const unlabelled = (await changes)?.unlabelled;
  if (takeOver === "record") await refuseEarlyReplacement(context, container);
  return { container, unlabelled, isUpgrade, isTakenOver };
}

/** Why Pulumi must not create or replace the container in this update. */
async function creationProblem(
  context: ContainerContext,
  takeOver: TakeOver,
): Promise<string | undefined> {
  if (takeOver === "record") return undefined;
  const lostData =
    takeOver === "replace" ? await forgottenMount(context) : await plainPredecessor(context);
  if (lostData !== undefined) return lostData;
  await warnIfRenamed(context);
  return replacementProblem(context);
}

import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { labelList } from "../../internal/pulumi/labels.ts";
import { asRefusal, connection, deferredIgnoreChanges } from "../../internal/pulumi/sdk.ts";
import { DIGESTS_LABEL } from "../../internal/util/digest.ts";
import type { ContainerArgs } from "../args/args.ts";
import { type ChangeDetection, findChanges, MISREAD_INPUTS } from "../declare/changes.ts";
import type { ContainerContext } from "../declare/context.ts";
import {
  announceTakeOver,
  containerBeingTakenOver,
  unchangedDuringTakeOver,
} from "../declare/takeOver.ts";
import { type KeptVolumes, withVolumes } from "../declare/volumes.ts";
import type { FormerRun } from "./stopped.ts";

/**
 * Inputs whose changes Pulumi always ignores. The engine fills in `memorySwap`, and the other
 * inputs apply only when a container is created.
 */
const NEVER_COMPARED = ["mounts", "stopTimeout", "wait", "waitTimeout", "memorySwap"];

/** The label with the id of the failed job's container that a container replaces. */
const RETRY_LABEL = "dockernet.retry-of";

interface Circumstances {
  readonly args: ContainerArgs;
  readonly volumes: KeptVolumes;
  readonly former: FormerRun | undefined;
  /** True if an earlier dockernet release created the existing container. */
  readonly isUpgrade: boolean;
  /** The options that fail the container's creation, if creating it is not safe. */
  readonly refusal: pulumi.ResourceOptions;
}

interface Comparison extends ChangeDetection {
  readonly isTakenOver: boolean;
}

interface Completion {
  readonly transformation: pulumi.ResourceTransformation;
  /** Returns what the transformation has found. Call it once the container is declared. */
  findings(): Promise<Pick<Comparison, "unlabelled" | "isTakenOver">>;
}

/**
 * Returns the transformation that adds the anonymous volumes, and the label with the digests of the
 * inputs. It must run after the program's transformations, which may change or ignore inputs.
 */
export function completeInputs(context: ContainerContext, known: Circumstances): Completion {
  let comparison: Promise<Comparison> | undefined;
  const transformation: pulumi.ResourceTransformation = ({ props, opts }) => {
    // Under Pulumi's test mocks there is no existing container to compare with, and a user's test
    // expects exactly the labels that the program set.
    if (!connection())
      return { props, opts: pulumi.mergeOptions(opts, { ignoreChanges: [...MISREAD_INPUTS] }) };
    const given = props as docker.ContainerArgs;
    const ignored = deferredIgnoreChanges();
    comparison = compareWithExisting(context, given, opts).catch((error) =>
      Promise.reject(asRefusal(error, context.component)),
    );
    const labels = comparison.then((changes) => {
      ignored.fill(ignoredInputs(context, known, changes));
      return labelsOf(context, known.args, given, changes);
    });
    const envs = comparison.then((changes) => changes.envs ?? given.envs);
    return {
      props: { ...props, labels, envs, mounts: withVolumes(given, known.volumes) },
      opts: { ...opts, ...known.refusal, ignoreChanges: ignored.list, ...upgradeOptions(known) },
    };
  };
  const findings = async () => (await comparison) ?? { unlabelled: undefined, isTakenOver: false };
  return { transformation, findings };
}

async function compareWithExisting(
  context: ContainerContext,
  given: docker.ContainerArgs,
  opts: pulumi.CustomResourceOptions,
): Promise<Comparison> {
  const arriving = await containerBeingTakenOver(context, opts);
  if (!arriving) {
    const changes = await findChanges(context, given, opts.ignoreChanges ?? []);
    return { ...changes, isTakenOver: false };
  }
  await announceTakeOver(context);
  return { ...unchangedDuringTakeOver(arriving, given), isTakenOver: true };
}

function ignoredInputs(
  context: ContainerContext,
  { args, former }: Circumstances,
  { ignoreChanges }: ChangeDetection,
): string[] {
  const keys = new Set([...ignoreChanges, ...NEVER_COMPARED]);
  if (failedJobId(context, args) !== undefined) keys.delete("labels");
  // After a refresh, the provider would start every stopped container.
  if (former?.isFinished) keys.add("mustRun");
  return [...keys];
}

function labelsOf(
  context: ContainerContext,
  args: ContainerArgs,
  given: docker.ContainerArgs,
  { digests }: ChangeDetection,
) {
  // These labels are not part of the digests, so they never replace a container by themselves.
  const creationLabels = labelList(args.creationLabels ?? {});
  const retriedId = failedJobId(context, args);
  if (retriedId !== undefined) creationLabels.push({ label: RETRY_LABEL, value: retriedId });
  return pulumi
    .all([given.labels, digests])
    .apply(([own = [], value]) => [...own, ...creationLabels, { label: DIGESTS_LABEL, value }]);
}

/** Returns the id of the existing container, if that container is a failed job to run again. */
const failedJobId = (
  { life, old }: ContainerContext,
  { job }: ContainerArgs,
): string | undefined => (life.rerunsFailedJob && job && old?.exitCode ? old.id : undefined);

/**
 * The dockernet release at commit 42bc41b stored a different `replacementTrigger`, which would
 * replace the container. Pulumi treats a missing trigger as unchanged.
 */
const upgradeOptions = ({ isUpgrade }: Circumstances): pulumi.ResourceOptions =>
  isUpgrade ? { replacementTrigger: undefined } : {};

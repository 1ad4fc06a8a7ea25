import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { DigestsRecord } from "../../internal/state/records/container.ts";
import { covers, isEmpty } from "../../internal/util/covers.ts";
import { digest } from "../../internal/util/digest.ts";
import { outdatedInputs } from "../compat/index.ts";
import { type ContainerContext, labelledDigests } from "./context.ts";
import { recordedStep } from "./steps.ts";

// Detects changes to a container's inputs. For some inputs, the Docker provider's own comparison
// would replace an up-to-date container or miss a change, so each container has a label with
// digests of those inputs. A `replacementTrigger` would not work: `refresh --run-program` stores
// the new trigger without replacing the container.

/**
 * Container inputs that the Docker provider reads back with a different value: a stopped container
 * has no `ports`, `cpus` is rounded, IPv6 `hosts` are truncated, and other inputs gain defaults
 * from the engine, the image or an earlier release. Pulumi is told to ignore each of these inputs
 * while the input's hash matches the hash in a label on the container.
 */
export const MISREAD_INPUTS = [
  "capabilities",
  "cpus",
  "healthcheck",
  "hostname",
  "hosts",
  "init",
  "labels",
  "logOpts",
  "networkMode",
  "ports",
  "ulimits",
] as const;
/**
 * Container inputs whose removal the Docker provider does not notice. To detect a removal, the
 * container's label with input digests records whether each of these inputs is set, but not its
 * value.
 */
const STICKY = [
  "command",
  "entrypoints",
  "envs",
  "logDriver",
  "securityOpts",
  "stopSignal",
  "user",
  "workingDir",
] as const;
/**
 * Further container inputs whose removal the Docker provider does not notice. The container's label
 * with input digests lists these inputs only if they were passed as `Container` arguments. Existing
 * programs set the same inputs with transformations, and a changed label would replace those
 * programs' containers.
 */
const STICKY_ARGUMENTS = ["ipcMode", "runtime", "shmSize"] as const;
const TRACKED = [...MISREAD_INPUTS, ...STICKY, ...STICKY_ARGUMENTS];

type Values = Partial<pulumi.Unwrap<Pick<docker.ContainerArgs, (typeof TRACKED)[number]>>>;

/**
 * The provider applies the option `systempaths` itself, and so reads `securityOpts` back without
 * that option.
 */
const misreadInputsOf = ({ securityOpts }: Values): readonly (keyof Values)[] =>
  securityOpts?.includes("systempaths=unconfined")
    ? [...MISREAD_INPUTS, "securityOpts"]
    : MISREAD_INPUTS;

/**
 * Returns digests of the container inputs that the Docker provider cannot compare reliably. The
 * digests are stored in a container label, so a dockernet release that computes a digest
 * differently would replace existing containers.
 */
export function digestsOf(values: Values): URLSearchParams {
  const present = (key: keyof Values) => !isEmpty(values[key]);
  const digests = new URLSearchParams();
  const misread = misreadInputsOf(values);
  for (const key of TRACKED.filter(present))
    digests.append(key, misread.includes(key) ? digest(values[key], ["tests"]) : "set");
  return digests;
}

export interface ChangeDetection {
  /**
   * The digests of the program's container inputs, which a newly created container gets as a label.
   */
  readonly digests: pulumi.Output<string>;
  readonly ignoreChanges: readonly string[];
  /**
   * The input digests of an existing container that has no label to hold them. The container's
   * helper resource `-ready` stores these digests in the Pulumi state instead.
   */
  readonly unlabelled?: pulumi.Output<string>;
  /**
   * If set, the Docker provider gets this `envs` input instead of the program's environment
   * variables. An empty list keeps the provider from replacing an imported container.
   */
  readonly envs?: readonly string[];
}

/**
 * Compares the program's container inputs with the inputs of the existing container. Returns the
 * digests of the program's inputs, for the container's label, and the inputs that Pulumi should
 * ignore. `ignored` is the program's own `ignoreChanges` list.
 */
export async function findChanges(
  context: ContainerContext,
  inputs: docker.ContainerArgs,
  ignored: readonly string[],
): Promise<ChangeDetection> {
  const { old } = context;
  const tracked = {
    ...inputs,
    ...Object.fromEntries(STICKY_ARGUMENTS.map((key) => [key, context.inputs[key]])),
  };
  const entries = await Promise.all(
    TRACKED.map((key) => valueIfKnown([key, tracked[key]] as const)),
  );
  const values: Values = Object.fromEntries(entries.filter((entry) => entry !== undefined));
  const wanted = digestsOf(values);
  const labelled = labelledDigests(old);
  const unlabelled = labelled === undefined ? await formerDigests(context, values) : undefined;
  const had = new URLSearchParams(labelled ?? unlabelled ?? wanted);

  const isIgnored = (key: string) =>
    ignored.some((path) => path === "*" || path.split(/[.[]/)[0] === key);
  const changed = TRACKED.filter((key) => !(key in values) || had.get(key) !== wanted.get(key));
  // If the Docker provider detects a changed input, let the provider replace the container, so that
  // every way of ignoring the change still works. If the provider would miss the change, force the
  // replacement by changing the container's label with input digests.
  const hasOtherPortCount = (key: string) =>
    key === "ports" && old?.ports?.length !== values.ports?.length;
  const isSeenByProvider = (key: keyof Values) =>
    !isEmpty(values[key]) && (hasOtherPortCount(key) || !covers(old?.[key], values[key]));
  const isForced = changed.some(
    (key) => key in values && !isIgnored(key) && !isSeenByProvider(key),
  );
  const unchanged = misreadInputsOf(values).filter((key) => !changed.includes(key));
  const ignoreChanges = [...ignored, ...unchanged];

  const isSecret = await pulumi.isSecret(pulumi.all(MISREAD_INPUTS.map((key) => inputs[key])));
  const stored = (text: string) => (isSecret ? pulumi.secret(text) : pulumi.output(text));
  return {
    digests: stored(entries.includes(undefined) ? (unknown as string) : `${wanted}`),
    ignoreChanges: ignoreChanges.filter((key) => key !== "labels" || !isForced),
    unlabelled: unlabelled === undefined ? undefined : stored(unlabelled),
  };
}

async function formerDigests(
  context: ContainerContext,
  values: Values,
): Promise<string | undefined> {
  const recorded = DigestsRecord.read(await recordedStep(context, "ready"))?.digests;
  if (recorded !== undefined) return recorded;
  const outdated = await outdatedInputs(context, values);
  if (!outdated) return undefined;
  const digests = digestsOf(values);
  for (const key of outdated) digests.set(key, "other");
  return `${digests}`;
}

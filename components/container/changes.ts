import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { outdatedInputs } from "../compat/unlabelledContainer.ts";
import { unknown, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { covers, isEmpty } from "../lib/util/covers.ts";
import { DIGESTS_LABEL, digest } from "../lib/util/digest.ts";
import type { ContainerContext } from "./context.ts";
import { recordedStep } from "./steps.ts";

// The provider's comparison of some inputs would replace an up-to-date container, or miss a change.
// So a container has a label with their digests. Not a `replacementTrigger`:
// `refresh --run-program` stores a new one, and replaces nothing.

/**
 * Inputs that the provider reads back changed: the ports of a stopped container as none, `cpus`
 * rounded, IPv6 `hosts` cut off, others with the defaults of the engine, the image or an earlier
 * release. They are ignored while their digests are the same.
 */
export const MISREAD = [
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
/** Inputs whose removal the provider does not notice. Only their presence is recorded. */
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
 * Further such inputs, which are recorded only if they are arguments. Existing programs set them
 * with transformations, and their containers must keep their digests.
 */
const STICKY_ARGUMENTS = ["ipcMode", "runtime", "shmSize"] as const;
const TRACKED = [...MISREAD, ...STICKY, ...STICKY_ARGUMENTS];

type Values = Partial<pulumi.Unwrap<Pick<docker.ContainerArgs, (typeof TRACKED)[number]>>>;

/** Stored with containers: a digest that changes in a later release replaces them. */
export function digestsOf(values: Values): URLSearchParams {
  const present = (key: keyof Values) => !isEmpty(values[key]);
  return new URLSearchParams([
    ...MISREAD.filter(present).map((key): [string, string] => [
      key,
      digest(values[key], ["tests"]),
    ]),
    ...[...STICKY, ...STICKY_ARGUMENTS]
      .filter(present)
      .map((key): [string, string] => [key, "set"]),
  ]);
}

/**
 * The digests in a container's label; undefined for a foreign container, and for a container of a
 * 0.1.0 release.
 */
export const labelledDigests = (container: ContainerContext["old"]): string | undefined =>
  container?.labels?.find(({ label }) => label === DIGESTS_LABEL)?.value;

export interface ChangeDetection {
  /** The value of the label, for a new container. */
  readonly digests: pulumi.Output<string>;
  readonly ignoreChanges: readonly string[];
  /** The digests of an existing container without the label. The step `ready` keeps them. */
  readonly unlabelled?: pulumi.Output<string>;
  /** The variables to send in place of the program's. */
  readonly envs?: readonly string[];
}

/**
 * Compares the inputs with those of the existing container. `ignored` are those whose changes the
 * program ignores.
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
  // What the provider sees is left to it, and so to every way of ignoring it. For the rest, the
  // label replaces the container.
  const isResized = (key: string) => key === "ports" && old?.ports?.length !== values.ports?.length;
  const isSeen = (key: keyof Values) =>
    !isEmpty(values[key]) && (isResized(key) || !covers(old?.[key], values[key]));
  const isForced = changed.some((key) => key in values && !isIgnored(key) && !isSeen(key));
  const ignoreChanges = [...ignored, ...MISREAD.filter((key) => !changed.includes(key))];

  const isSecret = await pulumi.isSecret(pulumi.all(MISREAD.map((key) => inputs[key])));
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
  const kept = (await recordedStep(context, "ready"))?.environment?.DIGESTS;
  const outdated = kept === undefined && (await outdatedInputs(context, values));
  if (!outdated) return kept;
  const digests = digestsOf(values);
  for (const key of outdated) digests.set(key, "other");
  return `${digests}`;
}

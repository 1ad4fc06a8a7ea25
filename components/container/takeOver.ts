import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { recordedUnderAlias } from "../lib/pulumi/plainAliases.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { refuseInPreviewIfReplaced } from "../lib/pulumi/veto.ts";
import { nameIn, parentUrn, typeIn } from "../lib/util/urn.ts";
import { type ChangeDetection, labelledDigests } from "./changes.ts";
import {
  COMPONENT_TYPES,
  CONTAINER_TYPE,
  type ContainerContext,
  type RecordedContainer,
  recordedContainers,
  survey,
} from "./context.ts";
import { anonymous, isCovered, type Mounts, mounted, mountsOf, normal } from "./mounts.ts";
import { recordedStep } from "./steps.ts";

// A foreign container is one that no `Container` has created: a plain `docker.Container`, or an
// imported container. The provider removes a container as the state says, which for a foreign
// container is: kill it, and perhaps delete its anonymous volumes. So a take-over needs two
// updates. The first only corrects the state and records the volumes. The second replaces the
// container.

const GUIDE = "docs/guides/existing-containers.md";

/**
 * What the step `ready` keeps for a foreign container in place of digests. No arguments match it,
 * so the next update replaces the container.
 */
const FOREIGN_DIGESTS = "origin=foreign";

/** The inputs that say how the provider removes a container. The provider changes them in place. */
const REMOVAL_INPUTS = ["removeVolumes", "destroyGraceSeconds"];

/** The update of a take-over that is due; undefined unless the component's container is foreign. */
export type TakeOver = "record" | "replace" | undefined;

export async function takeOverOf(context: ContainerContext): Promise<TakeOver> {
  const { old, urns, inputs } = context;
  if (!old || labelledDigests(old) !== undefined) return undefined;
  const ready = await recordedStep(context, "ready");
  if (ready?.environment?.DIGESTS === FOREIGN_DIGESTS) {
    // An update that has excluded the container has left its state as it was.
    const isCorrected =
      typeof old.destroyGraceSeconds === "number" && !(old.removeVolumes && !inputs.removeVolumes);
    return isCorrected ? "replace" : "record";
  }
  // Pulumi renames the children of a component as soon as it has seen the component's alias, so the
  // container's URN may not tell.
  const wasOtherComponent = !ready && urns.some((urn) => !COMPONENT_TYPES.includes(typeIn(urn)));
  return isPlain(old) || isImported(old) || wasOtherComponent ? "record" : undefined;
}

const isPlain = ({ urn }: RecordedContainer): boolean =>
  !COMPONENT_TYPES.includes(typeIn(parentUrn(urn)));

/**
 * The provider gives every container that it creates a value for `removeVolumes`. An import reads
 * none.
 */
const isImported = ({ removeVolumes }: RecordedContainer): boolean =>
  typeof removeVolumes !== "boolean";

/**
 * The foreign container that this update takes over, as far as the state knows it; undefined if
 * there is none. `opts` are the options of the component's `docker.Container`, to which a
 * transformation may have added `import` or an alias.
 */
export async function arrivingContainer(
  context: ContainerContext,
  opts: pulumi.CustomResourceOptions,
): Promise<Partial<RecordedContainer> | undefined> {
  const { old, name, component } = context;
  if (old) return (await takeOverOf(context)) === "record" ? old : undefined;
  if (opts.import !== undefined) return {};
  return recordedUnderAlias(CONTAINER_TYPE, opts.aliases, {
    name,
    type: CONTAINER_TYPE,
    parent: component,
  });
}

/**
 * How the first update of a take-over leaves the container as it is. `given` are the inputs that
 * the program wants.
 */
export function leftAsItIs(
  arriving: Partial<RecordedContainer>,
  given: docker.ContainerArgs,
): ChangeDetection {
  // An import reads no variables, and the provider replaces a container without a list of them,
  // unless it gets an empty list.
  const envs = arriving.envs ? undefined : [];
  const changing = [...REMOVAL_INPUTS, ...(envs ? ["envs"] : [])];
  const ignoreChanges = Object.keys(given).filter((key) => !changing.includes(key));
  const digests = pulumi.output(FOREIGN_DIGESTS);
  return { digests, unlabelled: digests, ignoreChanges, envs };
}

export const announceTakeOver = ({ component }: ContainerContext): Promise<void> =>
  pulumi.log.warn(
    `this update takes the existing container over, and leaves it as it is. The next up replaces the container to apply the arguments (${GUIDE})`,
    component,
  );

/**
 * The first update of a take-over must not replace the container. Only the replacement of a
 * dependency leads to that.
 */
export async function refuseEarlyReplacement(
  { engine, old }: ContainerContext,
  container: docker.Container,
): Promise<void> {
  // A preview with a refresh creates a container that is gone, which loses nothing.
  const isGone = engine && old && (await survey(engine, old.id)) === undefined;
  if (isGone) return;
  await refuseInPreviewIfReplaced(
    container,
    `this update would replace the container ${old?.name} before the state protects its data. Keep the container's network, image and ` +
      `provider as they are until pulumi up has taken the container over (${GUIDE})`,
  );
}

/**
 * Why the replacement of a foreign container would lack data: the state does not know the mounts of
 * an imported container.
 */
export async function forgottenMount({
  engine,
  old,
  inputs,
}: ContainerContext): Promise<string | undefined> {
  const wanted: Mounts | undefined = await valueIfKnown({
    volumes: inputs.volumes,
    tmpfs: inputs.tmpfs,
  });
  if (!engine || !old || !wanted) return undefined;
  const found = await survey(engine, old.id);
  const hadAnonymous = anonymous(mountsOf(found), old);
  const handedOver = inputs.removeVolumes ? hadAnonymous : mounted(hadAnonymous, wanted);
  const forgotten = found?.Mounts.find(({ RW, Destination }) => {
    const path = normal(Destination);
    return RW && !isCovered(wanted, path) && !handedOver.some(({ target }) => target === path);
  });
  if (!forgotten) return undefined;
  const { Type, Name, Source, Destination } = forgotten;
  const mount = JSON.stringify({
    type: Type,
    source: Name ?? (Source || undefined),
    target: Destination,
  });
  return `the container ${old.name} has a writable mount that its replacement would lack. Add ${mount} to the argument mounts`;
}

/**
 * Why the component must not create a container: a plain container of this stack is probably meant.
 * The creation would fail on the name, or Pulumi would then delete the plain container with its
 * volumes. An alias in `transforms`, which the component cannot see, ends here too.
 */
export async function plainPredecessor(context: ContainerContext): Promise<string | undefined> {
  const { engine, old, inputs, name } = context;
  if (old || !engine) return undefined;
  const containerName = await valueIfKnown(inputs.name);
  const hasBeenReady = (await recordedStep(context, "ready")) !== undefined;
  for (const plain of (await recordedContainers()).filter(isPlain)) {
    const hasContainerName = plain.name === containerName;
    const hasResourceName = nameIn(plain.urn) === name && !hasBeenReady;
    if (!hasContainerName && !hasResourceName) continue;
    const found = await survey(engine, plain.id).catch((error: Error) => error);
    if (found instanceof Error)
      return `cannot tell whether the container ${plain.name} has volumes: ${found.message}`;
    const hasVolumes = anonymous(mountsOf(found), plain).length > 0;
    if (!found || !(hasContainerName || hasVolumes)) continue;
    return (
      `this stack has the plain container ${plain.name}. To take it over with its volumes, give this component the option ` +
      `aliases: [${JSON.stringify(plain.urn)}]. For a separate container, choose another resource name and containerName (${GUIDE})`
    );
  }
  return undefined;
}

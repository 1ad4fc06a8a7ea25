import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { refuseInPreviewIfReplaced } from "../../internal/pulumi/veto.ts";
import { recordedUnderAlias } from "../../internal/state/aliases.ts";
import { DigestsRecord } from "../../internal/state/records/container.ts";
import { manualPage } from "../../internal/util/manualPage.ts";
import { nameIn, parentUrn, typeIn } from "../../internal/util/urn.ts";
import {
  anonymousVolumesIn,
  anonymousVolumesToMount,
  hasOtherMountAt,
  type Mounts,
  mountsOf,
  normalizeContainerPath,
} from "../args/mounts.ts";
import type { ChangeDetection } from "./changes.ts";
import {
  COMPONENT_TYPES,
  CONTAINER_TYPE,
  type ContainerContext,
  inspectRecordedContainer,
  labelledDigests,
  type RecordedContainer,
  recordedContainers,
} from "./context.ts";
import { recordedStep } from "./steps.ts";

// Takes over a foreign container, which is a container that no `Container` component created: a
// plain `docker.Container`, or an imported container. The provider removes a container with the
// settings in the Pulumi state. For a foreign container, those settings kill the container and may
// delete its anonymous volumes. So a take-over needs two updates. The first update only corrects
// the state and records the volumes. The second update replaces the container.

const GUIDE = manualPage("docs/guides/existing-containers.md");

/**
 * The placeholder that is stored in the Pulumi state, instead of the digests of a container's
 * inputs, when a `Container` takes over a container that it did not create. No real digests match
 * the placeholder, so the next update replaces the container.
 */
const FOREIGN_DIGESTS = "origin=foreign";

/**
 * The inputs that control how the provider removes a container. The provider updates these inputs
 * without replacing the container.
 */
const REMOVAL_INPUTS = ["removeVolumes", "destroyGraceSeconds"];

/**
 * The phase that is due when a `Container` takes over a container that it did not create. The first
 * update (`record`) only corrects the Pulumi state, and the second update (`replace`) replaces the
 * container. Undefined if the container needs no take-over.
 */
export type TakeOverPhase = "record" | "replace" | undefined;

export async function takeOverPhaseOf(context: ContainerContext): Promise<TakeOverPhase> {
  const { old, urns, inputs } = context;
  if (!old || labelledDigests(old) !== undefined) return undefined;
  const ready = await recordedStep(context, "ready");
  if (DigestsRecord.read(ready)?.digests === FOREIGN_DIGESTS) {
    // If the take-over's first update skipped the container (`pulumi up --exclude`), the state
    // still has the old `removeVolumes` and `destroyGraceSeconds`, so the phase that corrects them
    // (`record`) must run again.
    const isCorrected =
      typeof old.destroyGraceSeconds === "number" && !(old.removeVolumes && !inputs.removeVolumes);
    return isCorrected ? "replace" : "record";
  }
  // To tell whether another component type created the container, check the component's former URNs
  // too. Pulumi renames a component's children as soon as it sees the component's alias, so the
  // container's own URN may no longer show the old type.
  const wasOtherComponent = !ready && urns.some((urn) => !COMPONENT_TYPES.includes(typeIn(urn)));
  return isPlain(old) || isImported(old) || wasOtherComponent ? "record" : undefined;
}

const isPlain = ({ urn }: RecordedContainer): boolean =>
  !COMPONENT_TYPES.includes(typeIn(parentUrn(urn)));

/**
 * Returns true if a container was imported into the Pulumi state. The provider records
 * `removeVolumes` for every container that it creates, but an import records no value.
 */
const isImported = ({ removeVolumes }: RecordedContainer): boolean =>
  typeof removeVolumes !== "boolean";

/**
 * Returns what the Pulumi state records about the container that this update takes over (one that
 * no `Container` component created), or undefined if the update takes over no container. `opts` are
 * the options of the component's `docker.Container`, to which a transformation may have added
 * `import` or an alias.
 */
export async function containerBeingTakenOver(
  context: ContainerContext,
  opts: pulumi.CustomResourceOptions,
): Promise<Partial<RecordedContainer> | undefined> {
  const { old, name, component } = context;
  if (old) return (await takeOverPhaseOf(context)) === "record" ? old : undefined;
  if (opts.import !== undefined) return {};
  return recordedUnderAlias(CONTAINER_TYPE, opts.aliases, {
    name,
    type: CONTAINER_TYPE,
    parent: component,
  });
}

/**
 * Returns the placeholder digests and the `ignoreChanges` list that leave an imported or plain
 * `docker.Container` unchanged in the first update that takes it over. `given` are the inputs that
 * the program wants.
 */
export function unchangedDuringTakeOver(
  arriving: Partial<RecordedContainer>,
  given: docker.ContainerArgs,
): ChangeDetection {
  // Importing a container into Pulumi records no environment variables. The Docker provider
  // replaces a container whose state has no `envs` list, unless the new `envs` input is an empty
  // list.
  const envs = arriving.envs ? undefined : [];
  const changing = envs ? [...REMOVAL_INPUTS, "envs"] : REMOVAL_INPUTS;
  const ignoreChanges = Object.keys(given).filter((key) => !changing.includes(key));
  const digests = pulumi.output(FOREIGN_DIGESTS);
  return { digests, unlabelled: digests, ignoreChanges, envs };
}

export const announceTakeOver = ({ component }: ContainerContext): Promise<void> =>
  logWarning(
    "this update takes the existing container over, and leaves it as it is. " +
      `The next up replaces the container to apply the arguments (${GUIDE})`,
    component,
  );

/**
 * Fails the preview if the first update that takes over an imported or plain `docker.Container`
 * would replace that container. The container's volumes are not recorded in the Pulumi state yet,
 * so data could be lost. In that update, only the replacement of a dependency can cause the
 * container's replacement.
 */
export async function refuseEarlyReplacement(
  { engine, old }: ContainerContext,
  container: docker.Container,
): Promise<void> {
  // Allow the replacement if the container no longer exists on the engine: a preview with a refresh
  // shows the container being created again, which loses no data.
  const isGone = engine && old && (await inspectRecordedContainer(engine, old.id)) === undefined;
  if (isGone) return;
  await refuseInPreviewIfReplaced(
    container,
    `this update would replace the container ${old?.name} before the state protects its ` +
      "data. Keep the container's network, image and " +
      `provider as they are until pulumi up has taken the container over (${GUIDE})`,
  );
}

/**
 * Returns an error message if a container that no `Container` component created has a writable
 * mount that its replacement would lack. The mounts are read from the engine, because the Pulumi
 * state does not record the mounts of an imported container.
 */
export async function missingMountProblem({
  engine,
  old,
  inputs,
}: ContainerContext): Promise<string | undefined> {
  const wanted: Mounts | undefined = await valueIfKnown({
    volumes: inputs.volumes,
    tmpfs: inputs.tmpfs,
  });
  if (!engine || !old || !wanted) return undefined;
  const found = await inspectRecordedContainer(engine, old.id);
  const hadAnonymous = anonymousVolumesIn(mountsOf(found), old);
  const handedOver = inputs.removeVolumes
    ? hadAnonymous
    : anonymousVolumesToMount(hadAnonymous, wanted);
  const forgotten = found?.Mounts.find(({ RW, Destination }) => {
    const path = normalizeContainerPath(Destination);
    return (
      RW && !hasOtherMountAt(wanted, path) && !handedOver.some(({ target }) => target === path)
    );
  });
  if (!forgotten) return undefined;
  const { Type, Name, Source, Destination } = forgotten;
  const mount = JSON.stringify({
    type: Type,
    source: Name ?? (Source || undefined),
    target: Destination,
  });
  return (
    `the container ${old.name} has a writable mount that its replacement would lack. ` +
    `Add ${mount} to the argument mounts`
  );
}

/**
 * Returns an error message if the stack has a plain `docker.Container` that this component was
 * probably meant to take over. Without an alias, creating the new container would fail on the
 * duplicate name, or Pulumi would delete the plain container with its volumes. An alias that is set
 * in `transforms` also gets this error, because the component cannot see such an alias.
 */
export async function plainContainerProblem(
  context: ContainerContext,
): Promise<string | undefined> {
  const { engine, old, inputs, name } = context;
  if (old || !engine) return undefined;
  const containerName = await valueIfKnown(inputs.name);
  const hasBeenReady = (await recordedStep(context, "ready")) !== undefined;
  for (const plain of (await recordedContainers()).filter(isPlain)) {
    const hasContainerName = plain.name === containerName;
    const hasResourceName = nameIn(plain.urn) === name && !hasBeenReady;
    if (!hasContainerName && !hasResourceName) continue;
    const found = await inspectRecordedContainer(engine, plain.id).catch((error: Error) => error);
    if (found instanceof Error)
      return `cannot tell whether the container ${plain.name} has volumes: ${found.message}`;
    const hasVolumes = anonymousVolumesIn(mountsOf(found), plain).length > 0;
    if (!found || !(hasContainerName || hasVolumes)) continue;
    return (
      `this stack has the plain container ${plain.name}. ` +
      "To take it over with its volumes, give this component the option " +
      `aliases: [${JSON.stringify(plain.urn)}]. ` +
      "For a separate container, " +
      `choose another resource name and containerName (${GUIDE})`
    );
  }
  return undefined;
}

import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { type Engine, engineOf } from "../../host/engine/engine.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { probeRunState, reportUnknown } from "../../internal/pulumi/probing.ts";
import { perRun, possibleUrns, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { SSH_FAILED } from "../../internal/shell/hostShell.ts";
import { recordedUnderAlias } from "../../internal/state/aliases.ts";
import {
  type RecordedOutputs,
  recordedChild,
  recordedOfType,
} from "../../internal/state/fromSdk.ts";
import { DIGESTS_LABEL } from "../../internal/util/digest.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import type { CommandFailure } from "../../internal/util/run.ts";
import { nameIn } from "../../internal/util/urn.ts";
import type { Life } from "../watch/life.ts";

export const CONTAINER_TYPE = "docker:index/container:Container";
export const COMPONENT_TYPE = "dockernet:index:Container";
export const FORMER_TYPES = ["dockernet:index:LabContainer", "dockernet:index:PublishedService"];
export const COMPONENT_TYPES = [COMPONENT_TYPE, ...FORMER_TYPES];

type Outputs = pulumi.Unwrap<
  docker.ContainerArgs & Pick<docker.Container, "id" | "networkDatas" | "exitCode">
>;
export type RecordedContainer = RecordedOutputs<Outputs> & { readonly id: string };

/** The facts that a `Container` component gathers before it declares its `docker.Container`. */
export interface ContainerContext {
  readonly component: pulumi.ComponentResource;
  readonly name: string;
  /** The inputs of the container, before any transformation. */
  readonly inputs: docker.ContainerArgs;
  readonly life: Life;
  readonly opts: pulumi.ComponentResourceOptions | undefined;
  /**
   * The component's current URN, followed by the URNs that the component may have had under
   * aliases.
   */
  readonly urns: readonly string[];
  readonly engine: Engine | undefined;
  /** The component's container as recorded in the Pulumi state when this run began. */
  readonly old: RecordedContainer | undefined;
  /** True if the image's health check counts whenever the arguments do not say otherwise. */
  readonly honoursImageCheck?: boolean;
  /**
   * True if dockernet has ever reconnected or restarted the container with docker commands,
   * bypassing the provider. Such a repair may have changed the container's address.
   */
  isRepaired?: boolean;
}

export async function containerContextOf(
  given: Pick<ContainerContext, "component" | "name" | "inputs" | "life" | "opts">,
): Promise<ContainerContext> {
  const { component, name, opts } = given;
  const [engine] = await Promise.all([engineOf(component), recordedContainers()]);
  // Start inspecting the containers in the Pulumi state right away. By the time this component's
  // helper resources run, the replacement of a dependency may already have removed the container.
  // An error is ignored for now, because later calls of `inspectRecordedContainer` report it.
  if (engine) inspectRecordedContainer(engine, "").catch(() => undefined);
  const urns = await possibleUrns(component);
  const old =
    (await recordedChild(urns, CONTAINER_TYPE)) ??
    (await recordedUnderAlias(CONTAINER_TYPE, opts?.aliases, { name, parent: opts?.parent }));
  return { ...given, urns, engine, old: old as ContainerContext["old"] };
}

/**
 * Returns the label with the digests of a container's inputs. Returns undefined for a container
 * that no `Container` component created, and for a container of compat/unlabelledContainer.ts.
 */
export const labelledDigests = (container: ContainerContext["old"]): string | undefined =>
  container?.labels?.find(({ label }) => label === DIGESTS_LABEL)?.value;

export const recordedContainers = perRun(async () =>
  (await recordedOfType<Outputs>(CONTAINER_TYPE)).filter((each): each is RecordedContainer =>
    Boolean(each.id),
  ),
);

const surveys = perRun(
  () =>
    new Map<
      Engine,
      { readonly changes: number; readonly all: Promise<readonly InspectedContainer[]> }
    >(),
);

/**
 * Spares {@link inspectRecordedContainer} its request. `all` are the containers that the engine had
 * when the update had made that many `changes`.
 */
export function keepContainers(
  engine: Engine,
  all: readonly InspectedContainer[],
  changes: number,
): void {
  // An earlier result stays, because it may have a container that this update has replaced since.
  if ((surveys().get(engine)?.changes ?? -1) < changes)
    surveys().set(engine, { changes, all: Promise.resolve(all) });
}

/**
 * Returns the `docker inspect` result for a container that is recorded in the Pulumi state, or
 * undefined if the container no longer exists. All recorded containers are inspected in one request
 * per engine, and the result is cached until a host script runs.
 */
export async function inspectRecordedContainer(
  engine: Engine,
  id: string,
): Promise<InspectedContainer | undefined> {
  const last = surveys().get(engine);
  const { changes } = probeRunState();
  const all =
    last?.changes === changes
      ? last.all
      : recordedContainers().then((each) => engine.inspectAll(each.map(({ id }) => id)));
  surveys().set(engine, { changes, all });
  try {
    return (await all).find(({ Id }) => Id === id);
  } catch (error) {
    // The session decides when to log in again. An engine that hangs is not asked again.
    const isOfSsh = (error as CommandFailure).code === SSH_FAILED;
    if (isOfSsh && surveys().get(engine)?.all === all) surveys().delete(engine);
    throw error;
  }
}

/** Reports a failed drift check of a container. All checks that fail alike share one warning. */
export async function reportUnchecked(
  error: Error,
  component: pulumi.Resource,
): Promise<undefined> {
  const reason = `cannot tell whether containers are still running and on their networks: ${error.message}`;
  await reportUnknown(reason, component);
}

/**
 * Warns if another Pulumi resource already has a container with the wanted name on the same engine.
 * Creating the container will then fail, and the usual cause is a resource that was renamed without
 * an alias.
 */
export async function warnIfRenamed({
  component,
  engine,
  old,
  inputs,
}: ContainerContext): Promise<void> {
  if (old || !engine) return;
  const wanted = await valueIfKnown(inputs.name);
  for (const { id, urn } of (await recordedContainers()).filter(({ name }) => name === wanted)) {
    // If the engine cannot be inspected, skip the warning: creating the container will fail with
    // the engine's error anyway.
    if (!(await inspectRecordedContainer(engine, id).catch(() => undefined))) continue;
    await logWarning(
      `the container ${wanted} belongs to the resource ${nameIn(urn)}. ` +
        "If you renamed or moved that resource, give it the option aliases, " +
        `such as [{ name: ${JSON.stringify(nameIn(urn))} }]; ` +
        "otherwise the creation fails because the container's name is in use",
      component,
    );
  }
}

import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { type Engine, engineOf } from "../lib/pulumi/engine.ts";
import { recordedUnderAlias } from "../lib/pulumi/plainAliases.ts";
import { progress } from "../lib/pulumi/probing.ts";
import { type RecordedResource, recordedChild, recordedOfType } from "../lib/pulumi/recorded.ts";
import { perRun, possibleUrns, valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import { nameIn } from "../lib/util/urn.ts";

export const CONTAINER_TYPE = "docker:index/container:Container";
export const COMPONENT_TYPE = "dockernet:index:Container";
export const FORMER_TYPES = ["dockernet:index:LabContainer", "dockernet:index:PublishedService"];
export const COMPONENT_TYPES = [COMPONENT_TYPE, ...FORMER_TYPES];

type Outputs = pulumi.Unwrap<docker.ContainerArgs & Pick<docker.Container, "id" | "networkDatas">>;
export type RecordedContainer = RecordedResource<Outputs> & { readonly id: string };

/** What a component knows before it declares its container. */
export interface ContainerContext {
  readonly component: pulumi.ComponentResource;
  readonly name: string;
  /** The inputs of the container, before any transformation. */
  readonly inputs: docker.ContainerArgs;
  readonly opts: pulumi.ComponentResourceOptions | undefined;
  /** The component's URN, and those that it may have had. */
  readonly urns: readonly string[];
  readonly engine: Engine | undefined;
  /** Its container, as the state had it when this run began. */
  readonly old: RecordedContainer | undefined;
  /** Whether a step has ever reconnected or restarted it, which may change its address. */
  isRepaired?: boolean;
}

export async function containerContextOf(
  given: Pick<ContainerContext, "component" | "name" | "inputs" | "opts">,
): Promise<ContainerContext> {
  const { component, name, opts } = given;
  const [engine] = await Promise.all([engineOf(component), recordedContainers()]);
  // At once: by the component's turn, a replaced dependency may have taken the container with it.
  // Later calls report an error.
  if (engine) survey(engine, "").catch(() => undefined);
  const urns = await possibleUrns(component);
  const old =
    (await recordedChild(urns, CONTAINER_TYPE)) ??
    (await recordedUnderAlias(CONTAINER_TYPE, opts?.aliases, { name, parent: opts?.parent }));
  return { ...given, urns, engine, old: old as ContainerContext["old"] };
}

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
 * A container of the state. Each engine is asked for all of them at once, and again after a script
 * has run.
 */
export async function survey(engine: Engine, id: string): Promise<InspectedContainer | undefined> {
  const [last, { changes }] = [surveys().get(engine), progress()];
  const all =
    last?.changes === changes
      ? last.all
      : recordedContainers().then((each) => engine.inspectAll(each.map(({ id }) => id)));
  surveys().set(engine, { changes, all });
  return (await all).find(({ Id }) => Id === id);
}

/**
 * Explains why a creation is going to fail if another resource has the container's name on this
 * engine.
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
    // If the engine fails, so does the creation.
    if (!(await survey(engine, id).catch(() => undefined))) continue;
    await pulumi.log.warn(
      `the container ${wanted} belongs to the resource ${nameIn(urn)}. If you renamed or moved it, give it the option aliases, ` +
        `such as [{ name: ${JSON.stringify(nameIn(urn))} }]; otherwise its name is in use`,
      component,
    );
  }
}

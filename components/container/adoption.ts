import { createHash } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import type { Engine } from "../lib/pulumi/engine.ts";
import { recordedOfType } from "../lib/pulumi/recorded.ts";
import { perRun, refusal } from "../lib/pulumi/sdk.ts";
import { LAB_LABEL } from "../lib/util/identity.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import { quote } from "../lib/util/quote.ts";
import { childUrn, nameIn, parentUrn, typeIn } from "../lib/util/urn.ts";
import {
  COMPONENT_TYPE,
  COMPONENT_TYPES,
  CONTAINER_TYPE,
  type ContainerContext,
  type RecordedContainer,
  recordedContainers,
  survey,
} from "./context.ts";
import {
  anonymous,
  declared,
  isCovered,
  type Mounts,
  mountsOf,
  normal,
  type Volume,
} from "./mounts.ts";
import { recordedStep, repair } from "./steps.ts";

// Containers whose anonymous volumes are not in the state yet: those of earlier releases, foreign
// containers (takeOver.ts), and those that have had `removeVolumes`.

/**
 * The volumes that the component's container has, or had. Without a record, it stops the run unless
 * it can name them all.
 */
export async function adopted(
  context: ContainerContext,
  hasRecord: boolean,
  wanted: Mounts | undefined,
): Promise<Volume[]> {
  const { engine, old, component, name } = context;
  const recorded = anonymous(old?.mounts ?? [], old);
  const isComplete = hasRecord && !old?.removeVolumes;
  try {
    const found = old && engine && (await survey(engine, old.id));
    if (found) return anonymous(mountsOf(found), old);
    if (hasRecord || !engine) return recorded;
    const held = (await holderOf(context))?.Config.Labels?.["dockernet.volumes"];
    if (held !== undefined) return anonymous(JSON.parse(held), old);
    if (!old || !wanted) return recorded;
    const image = await engine.image(`${old.image}`);
    if (!image) {
      const advice =
        "Mount its volumes by name (docker volume ls --filter dangling=true), then run pulumi refresh";
      throw new Error(`its container and its image are gone. ${advice}`);
    }
    const paths = [...Object.keys(image.Volumes ?? {}).map(normal), ...declared(old)];
    const lost = paths.find((path) => !isCovered(old, path) && !isCovered(wanted, path));
    if (lost === undefined) return recorded;
    throw new Error(
      `its container is gone. Find its volume of ${JSON.stringify(lost)} (docker volume ls --filter dangling=true) and mount it by name, ` +
        "or run pulumi refresh to start with an empty one",
    );
  } catch (error) {
    if (isComplete) return recorded;
    throw refusal(
      `cannot tell which volumes have the data of ${name}: ${(error as Error).message}`,
      component,
    );
  }
}

const recordedComponents = perRun(
  async () => new Set((await recordedOfType(COMPONENT_TYPE)).map(({ urn }) => urn)),
);

/** The stopped container in which a failed update of release 42bc41b has left the volumes. */
async function holderOf({
  engine,
  urns,
  old,
}: ContainerContext): Promise<InspectedContainer | undefined> {
  const components = await recordedComponents();
  const home = urns.find((urn) => components.has(urn));
  const urn = old?.urn ?? (home && childUrn(home, CONTAINER_TYPE, nameIn(home)));
  return urn
    ? engine?.inspect(
        `dockernet-volumes-${createHash("sha256").update(urn).digest("hex").slice(0, 12)}`,
      )
    : undefined;
}

/**
 * The step `holder`, which removes that container once its volumes are recorded. `--volumes`
 * deletes only those that its image has added.
 */
export async function removeHolder(
  context: ContainerContext,
  record: pulumi.Resource | undefined,
): Promise<void> {
  const holder = record && !(await recordedStep(context, "ready")) && (await holderOf(context));
  await repair(
    context,
    "holder",
    holder ? [`docker rm --volumes ${quote(holder.Id)}`] : [],
    record,
  );
}

const inTwoUpdates = ({ name }: RecordedContainer): string =>
  `this replacement could lose the data of the container ${name}, which the state does not protect yet. ` +
  "Run pulumi up once without this change, then make it (docs/guides/upgrading.md)";

/**
 * Containers whose anonymous volumes are unrecorded, or would be deleted although no program has
 * asked for that.
 */
export const unprotected = perRun(async () => {
  const all = (await recordedContainers()).map(async (old) => {
    const parent = parentUrn(old.urn);
    if (!COMPONENT_TYPES.includes(typeIn(parent))) return [];
    if (old.removeVolumes === false)
      return (await recordedStep({ urns: [parent] }, "volumes")) ? [] : [old];
    // Only releases that record a time to stop have `removeVolumes` as an argument.
    return typeof old.destroyGraceSeconds === "number" ? [] : [old];
  });
  return (await Promise.all(all)).flat();
});

export async function volumesAtStake(
  engine: Engine,
  containers: readonly RecordedContainer[],
): Promise<string | undefined> {
  for (const old of containers) {
    const found = await survey(engine, old.id).catch((error: Error) => error);
    if (found instanceof Error)
      return `cannot tell whether the container ${old.name} has volumes: ${found.message}`;
    if (anonymous(mountsOf(found), old).length > 0) return inTwoUpdates(old);
  }
  return undefined;
}

/**
 * The provider removes a container as the state says, which for earlier releases is: kill it, and
 * delete its anonymous volumes. It also removes those that depend on it, and the program cannot
 * read which they are. The labs keep no data in such volumes.
 */
export async function replacementProblem({
  engine,
  old,
  inputs,
}: ContainerContext): Promise<string | undefined> {
  if (
    !old ||
    !engine ||
    (inputs.removeVolumes && old.labels?.some(({ label }) => label === LAB_LABEL))
  )
    return undefined;
  const others = (await unprotected()).filter(({ id }) => id !== old.id);
  if (old.removeVolumes === false || inputs.removeVolumes) return volumesAtStake(engine, others);
  const found = await survey(engine, old.id);
  const isKilled =
    !old.destroyGraceSeconds &&
    found?.State.Status === "running" &&
    found.Mounts.some(({ RW }) => RW);
  return isKilled ? inTwoUpdates(old) : volumesAtStake(engine, [old, ...others]);
}

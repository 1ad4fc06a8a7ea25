import { createHash } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import { perRun } from "../../internal/pulumi/sdk.ts";
import { recordedOfType } from "../../internal/state/fromSdk.ts";
import type { AnonymousVolume } from "../../internal/state/records/container.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { quote } from "../../internal/util/quote.ts";
import { childUrn, nameIn } from "../../internal/util/urn.ts";
import { COMPONENT_TYPE, CONTAINER_TYPE, type ContainerContext } from "../declare/context.ts";
import { recordedStep, runRepairStep } from "../declare/steps.ts";

// Needed by: containers whose replacement has failed in the last 0.1.0 release (commit 42bc41b).
// That release kept anonymous volumes in a second, stopped container, the holder.

const recordedComponents = perRun(
  async () => new Set((await recordedOfType(COMPONENT_TYPE)).map(({ urn }) => urn)),
);

async function holderOf({
  engine,
  urns,
  old,
}: ContainerContext): Promise<InspectedContainer | undefined> {
  const components = await recordedComponents();
  const componentUrn = urns.find((urn) => components.has(urn));
  const urn =
    old?.urn ?? (componentUrn && childUrn(componentUrn, CONTAINER_TYPE, nameIn(componentUrn)));
  if (!urn) return undefined;
  const urnHash = createHash("sha256").update(urn).digest("hex").slice(0, 12);
  return engine?.inspect(`dockernet-volumes-${urnHash}`);
}

/**
 * Declares the step `NAME-holder`, which removes the holder once its volumes are recorded in the
 * Pulumi state. `docker rm --volumes` deletes only the volumes that the holder's own image added.
 */
export async function removeHolder(
  context: ContainerContext,
  record: pulumi.Resource | undefined,
): Promise<void> {
  const holder = record && !(await recordedStep(context, "ready")) && (await holderOf(context));
  await runRepairStep(
    context,
    "holder",
    holder ? [`docker rm --volumes ${quote(holder.Id)}`] : [],
    record,
  );
}

/** Returns the mounts that a holder has kept, or undefined without a holder. */
export async function heldMountsOf(
  context: ContainerContext,
): Promise<AnonymousVolume[] | undefined> {
  const label = (await holderOf(context))?.Config.Labels?.["dockernet.volumes"];
  return label === undefined ? undefined : JSON.parse(label);
}

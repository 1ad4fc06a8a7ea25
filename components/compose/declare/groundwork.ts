import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandOptions } from "../../internal/pulumi/commandProvider.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { gated } from "../../internal/pulumi/gated.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { valueIfKnown, watchFailures } from "../../internal/pulumi/sdk.ts";
import { ComposeRecord } from "../../internal/state/records/container.ts";
import { DataRecord } from "../../internal/state/records/data.ts";
import type { ConnectedPlan, ProjectContext } from "../connect/types.ts";
import { recordOf } from "../plan/record.ts";
import type { PlannedSite } from "../plan/types.ts";
import { proveStarts } from "../prove/start/prove.ts";
import { Forecast } from "../release/forecast.ts";
import type { ChosenImage } from "../review/images/choose.ts";
import type { Survey } from "../review/types.ts";
import { type ProjectImages, projectImages } from "./images.ts";
import { keptDataNotice } from "./keptData.ts";

/** What must succeed before an update touches a network, a file or a container. */
export interface Groundwork {
  /**
   * The dependency of all other resources of the project. Resolves to the project's record once the
   * images are on their engines and the trials have passed, so their failure replaces nothing.
   */
  readonly done: Promise<pulumi.Input<pulumi.Resource>>;
  readonly imageOf: ProjectImages["idOf"];
  readonly forecast: Forecast;
  /** Resolves to false if Pulumi has skipped the trial of a host. */
  readonly areStartsProven: Promise<boolean>;
}

/** Declares the project's record, its images and the trials of its hosts. */
export function layGroundwork(
  context: ProjectContext,
  connected: ConnectedPlan,
  surveys: ReadonlyMap<PlannedSite, Survey>,
  chosenImages: ReadonlyMap<string, ChosenImage>,
): Groundwork {
  const record = declareRecord(context, connected);
  const images = projectImages(context.component, context.name, connected, chosenImages, record);
  const imageIds = connected.plan.services.map(images.idOf);
  const forecast = new Forecast({ context, connected, surveys, images });
  const withImages = afterImages(record, imageIds);
  const areStartsProven = proveStarts({ context, connected, forecast, record });
  // A preview deletes nothing, so a preview lists all steps even if a host is refused.
  const trials = pulumi.runtime.isDryRun() ? undefined : areStartsProven;
  const done = Promise.all([withImages, trials]).then(() => withImages);
  return { done, imageOf: images.idOf, forecast, areStartsProven };
}

/**
 * Declares the resource that stores the project's record in the Pulumi state. A destroy deletes
 * this resource last, which then names the data that has stayed.
 */
function declareRecord(
  { component, name, opts, vms, resting }: ProjectContext,
  connected: ConnectedPlan,
): pulumi.Resource {
  const { plan, swarm } = connected;
  const owner = stackOwner();
  const environment = {
    ...ComposeRecord.write({
      plan: JSON.stringify({ ...recordOf(plan), owner, swarm, vms }),
      keptData: keptDataNotice(connected),
    }),
    ...DataRecord.write({ resting }),
  };
  const inputs = { environment, delete: 'printf %s "$KEPT"' };
  const options = { ...commandOptions(component), parent: component, dependsOn: opts?.dependsOn };
  return construct(local.Command, `${name}-record`, inputs, options);
}

/**
 * Resolves to `record` once the images are on their engines. If an image has failed, the result also
 * depends on the images, so that Pulumi skips its dependents. A lasting dependency would let the
 * replacement of one VM, or a `--target`, concern the images of all hosts.
 */
async function afterImages(
  record: pulumi.Resource,
  images: readonly pulumi.Output<string>[],
): Promise<pulumi.Input<pulumi.Resource>> {
  const failures = watchFailures();
  const ids = await valueIfKnown(images);
  return !ids && failures.hasAny ? gated(record, images) : record;
}

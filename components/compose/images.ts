import * as pulumi from "@pulumi/pulumi";
import { type RegistryImage, ServiceImage } from "../ServiceImage.ts";
import type { BuiltImage } from "../service-image/builtImage.ts";
import type { ComposeModel, Service } from "./model.ts";
import { hostSuffix } from "./plan/resourceNames.ts";
import type { PlannedService } from "./plan/types.ts";
import type { Placement } from "./sites.ts";

interface ImagePlan {
  /**
   * The part of an image's Pulumi resource name that is unique among the Compose project's images,
   * such as `build-web`.
   */
  readonly name: string;
  readonly source: RegistryImage | BuiltImage;
}

/**
 * Returns the resource name and the source of a service's image. A service may use an image that
 * another service builds. Services with the same `image` and `build` keys share one image.
 */
function planImage(model: ComposeModel, name: string, service: Service): ImagePlan {
  const isBuilderOf = ({ image, build }: Service) =>
    build !== undefined &&
    image === service.image &&
    (!service.build || JSON.stringify(build) === JSON.stringify(service.build));
  const shared =
    service.image === undefined
      ? undefined
      : Object.entries(model.services).find(([, other]) => isBuilderOf(other));
  const [builder, { build, image }] = shared ?? [name, service];
  // Replace the @ of an image digest, because in dockernet's Pulumi resource names an @ introduces
  // a host name.
  if (!build)
    return { name: `image-${image?.replace("@", "-")}`, source: { reference: image ?? "" } };
  const repository = image?.replace(/:[^:/]+$/, "") ?? `${model.name}-${builder}`.toLowerCase();
  const { context, dockerfile, target, args: buildArgs } = build;
  return {
    name: `build-${builder}`,
    source: { repository, context, dockerfile, target, buildArgs },
  };
}

/**
 * Returns a function that gives the id of a service's image on an engine. The function declares
 * each image once, at the image's first use.
 */
export function projectImages(
  component: pulumi.Resource,
  name: string,
  placement: Placement,
  dependsOn: pulumi.Resource,
) {
  const ids = new Map<string, pulumi.Output<string>>();
  const once = (resource: string, declare: (resource: string) => pulumi.Output<string>) => {
    const id = ids.get(resource) ?? declare(resource);
    ids.set(resource, id);
    return id;
  };
  return (service: PlannedService): pulumi.Output<string> => {
    const site = placement.siteOn(service.place.host);
    const plan = planImage(placement.plan.project.model, service.name, service.declared);
    const args = { source: plan.source, showsFailedBuild: true };
    const own = { parent: component, dependsOn };
    const resourceOnSite = `${name}-${plan.name}${hostSuffix(service.place.host)}`;
    const { copyImage } = site;
    if (!copyImage) {
      const options = pulumi.mergeOptions(site.options, own);
      return once(resourceOnSite, (resource) => new ServiceImage(resource, args, options).imageId);
    }
    const local = once(
      `${name}-${plan.name}`,
      (resource) => new ServiceImage(resource, args, own).imageId,
    );
    return once(resourceOnSite, (resource) => copyImage(resource, local, own));
  };
}

import * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../../host/machines/host.ts";
import { ImageCopy } from "../../image/ImageCopy.ts";
import { ServiceImage } from "../../image/ServiceImage.ts";
import { asImageId } from "../../internal/pulumi/imageIds.ts";
import { unknown } from "../../internal/pulumi/sdk.ts";
import { containsAny } from "../../internal/util/credentials.ts";
import { digest } from "../../internal/util/digest.ts";
import { cached } from "../../internal/util/objects.ts";
import type { ConnectedPlan } from "../connect/types.ts";
import { hostSuffix } from "../plan/resourceNames.ts";
import type { PlannedService } from "../plan/types.ts";
import { hasMark } from "../read/variables/marks.ts";
import type { ChosenImage } from "../review/images/choose.ts";

export interface ProjectImages {
  /** Returns the id of a service's image on the service's engine. */
  idOf(service: PlannedService): pulumi.Output<string>;
  /** Resolves to true if the update neither pulls nor builds the service's image. */
  isKept(service: PlannedService): Promise<boolean>;
}

type DeclaredImage = Pick<ServiceImage, "imageId" | "isKept">;

/** Declares each image once, at the image's first use. */
export function projectImages(
  component: pulumi.Resource,
  name: string,
  connected: ConnectedPlan,
  images: ReadonlyMap<string, ChosenImage>,
  dependsOn: pulumi.Resource,
): ProjectImages {
  const declared = new Map<string, DeclaredImage>();
  const once = (resource: string, declare: (resource: string) => DeclaredImage): DeclaredImage =>
    cached(declared, resource, () => declare(resource));
  const imageOf = (service: PlannedService): DeclaredImage => {
    if (hasMark(service.declared.image))
      return { imageId: asImageId(pulumi.output(unknown as string)), isKept: async () => false };
    const connection = connected.connectionTo(service.site.host);
    const chosen = images.get(service.name);
    if (!chosen) throw new Error(`no image has been chosen for ${service.name}`);
    const image = withSecrecy(chosen, connected.plan.project.secrets);
    const own = { parent: component, dependsOn };
    const resourceOnSite = `${name}-${image.name}${hostSuffix(service.site.host)}`;
    const { copiesImages, ssh } = connection;
    if (!copiesImages || !ssh) {
      const options = pulumi.mergeOptions(connection.options, own);
      return once(resourceOnSite, (resource) => new ServiceImage(resource, image, options));
    }
    const local = once(
      `${name}-${image.name}`,
      (resource) => new ServiceImage(resource, image, own),
    );
    return once(resourceOnSite, (resource) => ({
      imageId: copyImage(resource, local.imageId, ssh, own),
      isKept: local.isKept,
    }));
  };
  return {
    idOf: (service) => imageOf(service).imageId,
    isKept: (service) => imageOf(service).isKept(),
  };
}

function withSecrecy(image: ChosenImage, secrets: readonly string[]): ChosenImage {
  const { source } = image;
  if ("reference" in source) return image;
  const { buildArgs, providerInputs } = source;
  const values = [buildArgs, providerInputs?.label].flatMap((each) => Object.values(each ?? {}));
  return { ...image, source: { ...source, hasSecret: containsAny(values, secrets) } };
}

function copyImage(
  name: string,
  image: pulumi.Output<string>,
  host: SshHost,
  opts: pulumi.ComponentResourceOptions,
): pulumi.Output<string> {
  // All practice nodes use the same type of image store, so the id is enough to find their copies.
  const repository = host.resource ? undefined : `app-${digest(name)}`;
  return new ImageCopy(name, { image, host, repository }, opts).imageId;
}

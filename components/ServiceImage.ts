import * as docker from "@pulumi/docker";
import { getVersion } from "@pulumi/docker/utilities.js";
import * as pulumi from "@pulumi/pulumi";
import { childOptions, componentOptions } from "./lib/pulumi/childOptions.ts";
import { asImageId } from "./lib/pulumi/imageIds.ts";
import { isOnOtherEngine } from "./lib/pulumi/otherEngine.ts";
import { type BuiltImage, builtImageTag } from "./service-image/builtImage.ts";

/** An image from a registry. */
export interface RegistryImage {
  /** Reference with tag and digest, for example `redis:7.2-alpine@sha256:…`. */
  readonly reference: pulumi.Input<string>;
}

export interface ServiceImageArgs {
  /** Source of the image. */
  readonly source: RegistryImage | BuiltImage;
}

/**
 * An image on the engine, pulled or built. The image stays on the engine when the stack is
 * destroyed, as a cache that environments share. Remove the image with `docker image rm`.
 *
 * @example
 * ```ts
 * import { packagedImage, ServiceImage } from "dockernet";
 *
 * export const nginx = new ServiceImage("nginx", { source: { reference: "nginx:1.30-alpine" } }).imageId;
 * export const web = new ServiceImage("web", { source: packagedImage("web") }).imageId;
 * ```
 */
export class ServiceImage extends pulumi.ComponentResource {
  /**
   * The image's id, to pass to a container. Unlike a tag, an id always refers to the same image.
   * Known once the image is on the engine.
   */
  readonly imageId: pulumi.Output<string>;

  constructor(name: string, args: ServiceImageArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:ServiceImage", name, {}, componentOptions(opts));

    // Ignore changes to `build`: the image's tag already changes with the build inputs that affect
    // the image, and the other build inputs differ between providers and checkout folders.
    const own = { parent: this, ignoreChanges: ["build"] };
    const image = new docker.RemoteImage(
      name,
      imageArgs(this, args.source),
      childOptions(opts, own),
    );

    this.imageId = asImageId(image.imageId);
    this.registerOutputs({ imageId: this.imageId });
  }
}

function imageArgs(
  component: pulumi.Resource,
  source: RegistryImage | BuiltImage,
): docker.RemoteImageArgs {
  if ("reference" in source) return { name: source.reference, keepLocally: true };
  const { repository, context, dockerfile, target, buildArgs, base, release } = source;
  const tag = builtImageTag(source);
  return {
    name: `${repository}:${tag}`,
    build: {
      context,
      dockerfile,
      target,
      buildArgs: {
        ...buildArgs,
        ...(base !== undefined && { BASE: base }),
        ...(release !== undefined && { RELEASE: release }),
      },
      ...withoutAttestation(component),
      // The Docker provider's buildx ignores the provider's `host` and builds on the local engine.
      // With `useLegacyBuilder`, the remote engine's own BuildKit builds the image.
      ...(isOnOtherEngine(component) && { useLegacyBuilder: true }),
    },
    triggers: { context: tag },
    keepLocally: true,
  };
}

/**
 * Returns the build option that turns off provenance attestations, or warns if the provider is too
 * old for that option. An attestation contains the build time, so with containerd's image store
 * each build would get a new image id. The new image would take the tag from other stacks, whose
 * containers would then be replaced.
 */
function withoutAttestation(component: pulumi.Resource): { provenance?: string } {
  const version = getVersion();
  if (!version.startsWith("5.0.")) return { provenance: "false" };
  pulumi.log.warn(
    `@pulumi/docker ${version} cannot turn off build attestations, ` +
      "so with containerd's image store a build may replace the " +
      "containers of other stacks that use this image. Upgrade @pulumi/docker to 5.1.0 or newer",
    component,
  );
  return {};
}

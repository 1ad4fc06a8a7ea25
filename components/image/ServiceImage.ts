import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { replacedWithVm } from "../host/engine/vmTrigger.ts";
import type { Host } from "../host/machines/host.ts";
import { optionsOnHost } from "../host/optionsOnHost.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { asImageId } from "../internal/pulumi/imageIds.ts";
import type { BuiltImage } from "./service/builtImage.ts";
import { declareBuiltImage, tagOrRefuse } from "./service/declareBuiltImage.ts";
import { declarePulledImage, type PullAction } from "./service/pull.ts";
import { recordedImageOf } from "./service/recordedImage.ts";

/** An image from a registry. */
export interface RegistryImage {
  /** Reference with tag and digest, for example `redis:7.2-alpine@sha256:…`. */
  readonly reference: pulumi.Input<string>;
}

export interface ServiceImageArgs {
  /**
   * The host whose engine gets the image. The package declares one connection for each host, which
   * waits for that host's {@link DockerEngine}.
   * @default - the engine of the component's provider
   */
  readonly host?: Host;
  /** Source of the image. */
  readonly source: RegistryImage | BuiltImage;
  /**
   * True to declare the step `NAME-trial`, which shows the output of a build that fails.
   * @internal
   */
  readonly showsFailedBuild?: boolean;
  /**
   * What this update does about an image from a registry.
   * @internal
   */
  readonly pullAction?: PullAction;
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
  /**
   * Resolves to true if the Pulumi state has the image, and this update neither pulls nor builds.
   * @internal
   */
  readonly isKept: () => Promise<boolean>;

  constructor(name: string, args: ServiceImageArgs, opts?: pulumi.ComponentResourceOptions) {
    const placed = optionsOnHost(args.host, opts);
    super("dockernet:index:ServiceImage", name, {}, componentOptions(placed));

    // Ignore changes to `build`: the image's tag already changes with the build inputs that affect
    // the image, and the other build inputs differ between providers and checkout folders.
    const own = { parent: this, ignoreChanges: ["build"] };
    const options = replacedWithVm(this, childOptions(placed, own));
    const { source, pullAction } = args;
    let image: docker.RemoteImage;
    let imageName: pulumi.Input<string>;
    if ("reference" in source) {
      imageName = source.reference;
      image = declarePulledImage(this, name, imageName, options, pullAction);
    } else {
      const tag = tagOrRefuse(source, this);
      imageName = `${source.repository}:${tag}`;
      image = declareBuiltImage(this, name, { source, tag }, options, args.showsFailedBuild);
    }

    this.isKept = async () =>
      (pullAction ?? "keep") === "keep" && (await recordedImageOf(this))?.name === imageName;
    this.imageId = asImageId(image.imageId);
    this.registerOutputs({ imageId: this.imageId });
  }
}

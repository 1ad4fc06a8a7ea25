import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { contentHash } from "./contentHash.ts";

/** An image that the engine builds from a folder. */
export interface BuiltImage {
  /**
   * The image's name without a tag, for example `dockernet/web`. The tag is a hash of the other
   * fields and of the files in the build context.
   */
  readonly repository: string;
  /**
   * The path of the build context, absolute or relative to the folder of Pulumi.yaml. The image is
   * rebuilt when a file in the context changes or becomes executable, unless `.dockerignore`
   * excludes the file.
   */
  readonly context: string;
  /**
   * Path of the Dockerfile, relative to the context.
   * @default "Dockerfile"
   */
  readonly dockerfile?: string;
  /**
   * Stage of the Dockerfile to build.
   * @default - the Dockerfile's last stage
   */
  readonly target?: string;
  /**
   * Values for the Dockerfile's `ARG` lines. Do not pass secrets, because the values are visible in
   * the Pulumi state and in the image's history.
   * @default - none
   */
  readonly buildArgs?: Readonly<Record<string, string>>;
  /**
   * Reference of the base image, which the Dockerfile gets in the build argument `BASE`.
   * @default - none: the Dockerfile names its base
   */
  readonly base?: string;
  /**
   * The code name of a Debian release, for example `trixie`, if the image should have a different
   * release than its base image. The `Dockerfile` gets the name in the build argument `RELEASE` and
   * upgrades the base image to that release. Of the packaged images, only `node` supports this.
   * @default - the release of the base image
   */
  readonly release?: string;
  /**
   * The text of the Dockerfile, in place of a file.
   * @internal
   */
  readonly dockerfileText?: string;
  /**
   * Build inputs of the Docker provider, for the keys of a Compose file that no field expresses.
   * @internal
   */
  readonly providerInputs?: Partial<pulumi.Unwrap<docker.types.input.RemoteImageBuild>>;
  /**
   * True if a build input, such as an argument, has a secret of the image's Compose project.
   * @internal
   */
  readonly hasSecret?: boolean;
}

/** Returns the tag of a built image, which is a hash of the build context and the build options. */
export function builtImageTag(source: BuiltImage): string {
  const { context, dockerfile, target, buildArgs } = source;
  const { base = "", release = "", dockerfileText = "", providerInputs = {} } = source;
  const sorted = buildArgs && Object.entries(buildArgs).sort(([a], [b]) => (a < b ? -1 : 1));
  // Hash the build options (Dockerfile, target, build arguments) only if at least one is set, so
  // that an image without options keeps the tag that earlier releases of dockernet gave it.
  const hasOptions = Boolean(dockerfile ?? target ?? sorted);
  const options = hasOptions ? JSON.stringify([dockerfile, target, sorted]) : "";
  // The path of a secret differs between clones.
  const { secrets: _, ...portable } = providerInputs;
  const inputs = Object.keys(portable).length > 0 ? JSON.stringify(portable) : "";
  return contentHash(context, `${base}${release}${options}${inputs}${dockerfileText}`, dockerfile);
}

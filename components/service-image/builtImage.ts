import { contentHash } from "./contentHash.ts";

/** An image that the engine builds from a folder. */
export interface BuiltImage {
  /**
   * Name of the image without a tag, for example `dockernet/web`. The tag is a hash of the other
   * fields and of the context.
   */
  readonly repository: string;
  /**
   * Path of the build context, absolute or relative to the folder of Pulumi.yaml. The image is
   * built again when a file in it changes that `.dockerignore` does not exclude, or becomes
   * executable.
   */
  readonly context: string;
  /**
   * Path of the Dockerfile, relative to the context.
   * @default "Dockerfile"
   */
  readonly dockerfile?: string;
  /**
   * Stage of the Dockerfile to build.
   * @default - its last one
   */
  readonly target?: string;
  /**
   * Values for the Dockerfile's `ARG` lines. They are not for secrets: the state and the image's
   * history show them.
   * @default - none
   */
  readonly buildArgs?: Readonly<Record<string, string>>;
  /**
   * Reference of the base image, which the Dockerfile gets in the build argument `BASE`.
   * @default - none: the Dockerfile names its base
   */
  readonly base?: string;
  /**
   * Debian's release by its code name, for example `trixie`, if it should differ from the base
   * image's. The `Dockerfile` gets it in the build argument `RELEASE` and upgrades the base to it;
   * of the packaged images only `node` does.
   * @default - the base's own
   */
  readonly release?: string;
}

/** The tag of a built image. */
export function tagOf({
  context,
  dockerfile,
  target,
  buildArgs,
  base = "",
  release = "",
}: BuiltImage): string {
  const sorted = buildArgs && Object.entries(buildArgs).sort(([a], [b]) => (a < b ? -1 : 1));
  // Without these options the tag is that of earlier releases.
  const options =
    (dockerfile ?? target ?? sorted) ? JSON.stringify([dockerfile, target, sorted]) : "";
  return contentHash(context, `${base}${release}${options}`, dockerfile);
}

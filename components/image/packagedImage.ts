import { fileURLToPath } from "node:url";
import type { BuiltImage } from "./service/builtImage.ts";

/**
 * Debian's official image, pinned by tag and digest. It is the base image of the images that this
 * project builds itself.
 */
export const DEBIAN =
  "debian:bookworm-slim@sha256:96e378d7e6531ac9a15ad505478fcc2e69f371b10f5cdf87857c4b8188404716";

/**
 * The name of an image whose build context is in this package: `web` for `HitCounter`, `box` for
 * `OutsideHost`, `node` for `PracticeNode`, and `tiny` for `Reachability`.
 */
export type PackagedImage = "web" | "box" | "node" | "tiny";

/**
 * Returns the {@link ServiceImage} source for an image that is built from this package and is not
 * in any registry. The build context is an absolute path, and a new path rebuilds the image. So if
 * one Pulumi state is used from checkouts at different paths, replace `context` with a path
 * relative to Pulumi.yaml. `base` is the reference of a Debian 12 image.
 */
export const packagedImage = (
  image: PackagedImage,
  base: string = DEBIAN,
): BuiltImage & { readonly base: string } => ({
  repository: `dockernet/${image}`,
  context: fileURLToPath(new URL(`../../images/${image}`, import.meta.url)),
  base,
});

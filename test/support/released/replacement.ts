/**
 * Returns true if a preview replaces a container only because the container's image is rebuilt or
 * pulled again. For a container from a 0.1.0 release, the preview then also lists `healthcheck` as
 * a reason. That reason is ignored, because it never causes a replacement on its own.
 */
export const isForNewImage = (replaceReasons: readonly string[] = []): boolean =>
  replaceReasons.filter((reason) => reason !== "healthcheck").join() === "image";

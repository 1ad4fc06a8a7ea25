/**
 * Whether a preview replaces a container only because its image is built or pulled again. For a
 * container of a 0.1.0 release the preview then also lists `healthcheck`, which alone replaces
 * nothing.
 */
export const isForNewImage = (replaceReasons: readonly string[] = []): boolean =>
  replaceReasons.filter((reason) => reason !== "healthcheck").join() === "image";

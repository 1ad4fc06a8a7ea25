import type * as pulumi from "@pulumi/pulumi";

const ids = new WeakSet<object>();

/** Marks an output as the id of an image, which a preview may not know yet. */
export function asImageId(id: pulumi.Output<string>): pulumi.Output<string> {
  ids.add(id);
  return id;
}

/**
 * Whether an image is certainly given by its id, so that there is nothing to pull. A preview and an
 * update have the same answer.
 */
export const isImageId = (image: pulumi.Input<string>): boolean =>
  typeof image === "string" ? image.startsWith("sha256:") : ids.has(image);

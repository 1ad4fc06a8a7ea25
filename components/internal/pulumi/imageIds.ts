import type * as pulumi from "@pulumi/pulumi";

const ids = new WeakSet<object>();

/**
 * Marks an output as an image id, so that `isImageId` recognizes the output even in a preview that
 * does not know its value.
 */
export function asImageId(id: pulumi.Output<string>): pulumi.Output<string> {
  ids.add(id);
  return id;
}

/**
 * Returns true if an image is definitely given by its id, which means that there is nothing to
 * pull. The result is the same in a preview and in an update.
 */
export const isImageId = (image: pulumi.Input<string>): boolean =>
  typeof image === "string" ? image.startsWith("sha256:") : ids.has(image);

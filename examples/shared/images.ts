import { fileURLToPath } from "node:url";
import type { Output } from "@pulumi/pulumi";
import { ServiceImage } from "../../components/index.ts";
import { imageSource, type ServiceName } from "../../stacks/environment/images.ts";
import { chosenOrigin } from "../../toolchain/environment.ts";

/**
 * Returns the id of one of the images that the labs use. Reusing those images saves the examples
 * another download.
 */
export function labImage(name: ServiceName): Output<string> {
  const own = imageSource(name, chosenOrigin() === "debian" ? "debian" : "official");
  const source = "context" in own ? { ...own, context: fromCheckout(own.context) } : own;
  return new ServiceImage(name, { source }).imageId;
}

const fromCheckout = (path: string): string =>
  fileURLToPath(new URL(`../../${path}`, import.meta.url));

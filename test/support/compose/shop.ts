import { builtImage, debianImage, imageSource } from "../../../stacks/environment/images.ts";
import { bringImages } from "../images/bring.ts";
import { imagesFrom } from "../images/origin.ts";

/**
 * Builds or pulls the nginx and redis images, and returns the environment variables that make
 * examples/shop use this machine's images.
 */
export async function shopImagesHere(): Promise<Record<string, string>> {
  await bringImages(["nginx", "redis"]);
  const referenceOf = (service: "nginx" | "redis") => {
    const source = imageSource(service, imagesFrom());
    return "reference" in source ? source.reference : String(builtImage(service, imagesFrom()));
  };
  return {
    NGINX_IMAGE: referenceOf("nginx"),
    REDIS_IMAGE: referenceOf("redis"),
    DEBIAN_IMAGE: debianImage(imagesFrom()),
  };
}

import { fileURLToPath } from "node:url";
import { run } from "../../../components/internal/util/run.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { imagesFrom } from "./origin.ts";

/** Builds the image of a folder beside this file on Debian, and returns the image's name. */
export async function buildTestImage(folder: string): Promise<string> {
  const image = `dockernet-test/${folder}`;
  const context = fileURLToPath(new URL(folder, import.meta.url));
  await run("docker", [
    "build",
    "--quiet",
    "--tag",
    image,
    "--build-arg",
    `BASE=${debianImage(imagesFrom())}`,
    context,
  ]);
  return image;
}

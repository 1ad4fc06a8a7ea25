import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { imagesFrom } from "./origin.ts";

/** Builds an image on this machine's engine, and returns `tag`. */
export async function buildImage(
  tag: string,
  context: string,
  args: Readonly<Record<string, string>>,
): Promise<string> {
  const flags = Object.entries(args).flatMap((pair) => ["--build-arg", pair.join("=")]);
  await run("docker", ["build", "--quiet", "--tag", tag, ...flags, context], {
    env: { BUILDX_BUILDER: "default" },
  });
  return tag;
}

/** Builds the image of a folder beside this file on Debian, and returns the image's name. */
export const buildTestImage = (folder: string): Promise<string> =>
  buildImage(`dockernet-test/${folder}`, join(import.meta.dirname, folder), {
    BASE: debianImage(imagesFrom()),
  });

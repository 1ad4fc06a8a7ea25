import { fileURLToPath } from "node:url";
import { inspectObjects } from "../components/lib/util/inspectObjects.ts";
import { errorTail, run } from "../components/lib/util/run.ts";
import { baseImage, type ImageOrigin } from "../stacks/environment/images.ts";
import { chosenOrigin } from "./environment.ts";
import { statusOf } from "./network.ts";
import { runOrUndefined } from "./run.ts";
import { SetupError, type Step } from "./step.ts";

const DOCKER_HUB = "https://registry-1.docker.io/";
const SCRIPT = fileURLToPath(new URL("../images/base/base.sh", import.meta.url));

/**
 * Source of this machine's images: DOCKERNET_IMAGES if set, else what the last set-up chose, else
 * `official` if a registry answers. The choice is sticky: changing it replaces every container, and
 * a machine that is offline today still has its images.
 */
export async function imageOrigin(): Promise<ImageOrigin> {
  const said = chosenOrigin();
  if (said === "official" || said === "debian") return said;
  if (said)
    throw new SetupError(
      `environment variable DOCKERNET_IMAGES: expected official or debian, got ${said}`,
    );
  // An engine asks its mirrors first.
  for (const registry of [...(await engineMirrors()), DOCKER_HUB]) {
    // A registry that wants a token answers 401; a proxy that blocks it, 403.
    const status = await statusOf(new URL("v2/", registry).href);
    if (status === 200 || status === 401) return "official";
  }
  return "debian";
}

/** The engine's `registry-mirrors`; none if no engine runs yet. */
async function engineMirrors(): Promise<string[]> {
  const format = "{{range .RegistryConfig.Mirrors}}{{println .}}{{end}}";
  const listed = await runOrUndefined("docker", ["info", "--format", format], {
    timeoutMs: 20_000,
  });
  return listed?.split("\n").filter((line) => URL.canParse(line)) ?? [];
}

async function hasImage(image: string): Promise<boolean> {
  const found = await inspectObjects(([docker = "", ...args]) => run(docker, args), "image", [
    image,
  ]).catch((error) => {
    throw new SetupError(`could not ask the engine for the image ${image}: ${errorTail(error, 1)}`);
  });
  return JSON.parse(found).length > 0;
}

/**
 * The Debian base image of the project's own images, built from packages because no registry
 * answers.
 */
export const debianBase: Step = {
  name: "base image",
  async look() {
    const image = baseImage();
    // No engine may run yet, so only `install` insists on an answer.
    if (await hasImage(image).catch(() => false)) return { there: image };
    return {
      missing: `the image ${image} (built from Debian packages: no image registry answers)`,
      install: async () => {
        if (await hasImage(image)) return image;
        await run("sh", [SCRIPT, image]).catch((error) => {
          throw new SetupError(`could not build the Debian base image:\n${errorTail(error)}`);
        });
        return image;
      },
    };
  },
};

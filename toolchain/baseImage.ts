import { fileURLToPath } from "node:url";
import { inspectObjects } from "../components/internal/util/inspectObjects.ts";
import { errorTail, run } from "../components/internal/util/run.ts";
import { baseImage, type ImageOrigin } from "../stacks/environment/images.ts";
import { chosenOrigin } from "./environment.ts";
import { statusOf } from "./network.ts";
import { runOrUndefined } from "./run.ts";
import { SetupError, type Step } from "./step.ts";

const DOCKER_HUB = "https://registry-1.docker.io/";
const SCRIPT = fileURLToPath(new URL("../images/base/base.sh", import.meta.url));

/**
 * Returns where this machine's container images come from. DOCKERNET_IMAGES takes precedence, then
 * the choice of the last set-up. Otherwise the origin is `official` (base images from a registry)
 * if a registry responds, and `debian` (a base image built from Debian packages) if not. The last
 * set-up's choice is kept because a new origin replaces every container, and because a machine that
 * is offline today still has its images.
 */
export async function imageOrigin(): Promise<ImageOrigin> {
  const chosen = chosenOrigin();
  if (chosen === "official" || chosen === "debian") return chosen;
  if (chosen)
    throw new SetupError(
      `environment variable DOCKERNET_IMAGES: expected official or debian, got ${chosen}`,
    );
  // Try the registry mirrors before Docker Hub, as the Docker engine does.
  for (const registry of [...(await engineMirrors()), DOCKER_HUB]) {
    // Status 401 comes from a reachable registry that wants a token. Status 403 comes from a proxy
    // that blocks the registry.
    const status = await statusOf(new URL("v2/", registry).href);
    if (status === 200 || status === 401) return "official";
  }
  return "debian";
}

/** Returns the Docker engine's `registry-mirrors`, or an empty list if no engine is running yet. */
async function engineMirrors(): Promise<string[]> {
  const format = "{{range .RegistryConfig.Mirrors}}{{println .}}{{end}}";
  const listed = await runOrUndefined("docker", ["info", "--format", format], {
    timeoutMs: 20_000,
  });
  return listed?.split("\n").filter((line) => URL.canParse(line)) ?? [];
}

async function hasImage(image: string): Promise<boolean> {
  const runCommand = ([docker = "", ...args]: readonly string[]) => run(docker, args);
  const found = await inspectObjects(runCommand, "image", [image]).catch((error) => {
    throw new SetupError(`could not ask the engine for the image ${image}: ${errorTail(error, 1)}`);
  });
  return JSON.parse(found).length > 0;
}

/**
 * The set-up step that builds the base image of dockernet's images from Debian packages. The step
 * is used when no image registry is reachable.
 */
export const debianBase: Step = {
  name: "base image",
  async look() {
    const image = baseImage();
    // The Docker engine may not be running yet, so treat an error as "image missing". The install
    // phase of this set-up step asks the engine for the image again, and does report an error.
    if (await hasImage(image).catch(() => false)) return { there: image };
    return {
      missing: `the image ${image} (built from Debian packages: no image registry answers)`,
      install: async () => {
        if (await hasImage(image)) return image;
        // The script pipes mmdebstrap into `docker import`, which accepts even an empty archive.
        await run("bash", ["-o", "pipefail", SCRIPT, image]).catch(async (error) => {
          await runOrUndefined("docker", ["image", "rm", image]);
          throw new SetupError(`could not build the Debian base image:\n${errorTail(error)}`);
        });
        return image;
      },
    };
  },
};

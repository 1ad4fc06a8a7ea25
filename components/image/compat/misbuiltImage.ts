import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { providerEnvironment } from "../../host/engine/engineShell.ts";
import type { BuiltImage } from "../service/builtImage.ts";
import { ownIgnoreFileOf } from "../service/contextFiles.ts";
import { recordedImageOf } from "../service/recordedImage.ts";
import { dockerfilePathOf } from "../service/stagedContext.ts";

// Needed by: images that releases up to 1.1.0 have built on a remote engine.

/**
 * Returns the value of the trigger that rebuilds an image once, if the image may be wrong. These
 * releases built a Dockerfile of the same name in the program's folder, if there was such a file,
 * and did not apply `Dockerfile.dockerignore`.
 */
export async function rebuildTrigger(
  component: pulumi.Resource,
  source: BuiltImage,
  imageName: string,
): Promise<{ rebuilt?: string }> {
  const last = await recordedImageOf(component);
  if (last?.name !== imageName) return {};
  const trigger = { rebuilt: "true" };
  if (last.triggers?.rebuilt) return trigger;
  const { dockerfile = "Dockerfile" } = source;
  // Later releases give the provider an absolute path in place of the program's path.
  const builtFrom = last.build?.dockerfile || "Dockerfile";
  if (builtFrom !== dockerfile) return {};
  if (ownIgnoreFileOf(dockerfilePathOf(source))) return trigger;
  const { PWD: programFolder = "" } = await providerEnvironment(component);
  const namesake = resolve(programFolder, dockerfile);
  return namesake !== dockerfilePathOf(source) && existsSync(namesake) ? trigger : {};
}

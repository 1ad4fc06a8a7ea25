import * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { construct } from "../../internal/pulumi/construct.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { connection } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { clientStep } from "./clientStep.ts";
import { recordedImageOf } from "./recordedImage.ts";
import { REGISTRY_CLIENT } from "./registry.ts";

// The Docker provider knows no `docker login`, never pulls a tag that the engine has, and drops the
// error of a download. So the step `NAME-pull` pulls first, and the provider finds the image.

/**
 * What an update does about an image from a registry:
 * - `keep`: nothing. If the image is missing, the provider pulls the image.
 * - `pull`: pulls a missing image with any login. After a failure the provider tries too, because
 *   the image may be public, or the provider may have `registryAuth`.
 * - `update`: pulls the tag again, and uses the new image.
 * - `follow tag`: uses the image to which the tag has moved on the engine.
 */
export type PullAction = "keep" | "pull" | "update" | "follow tag";

export function declarePulledImage(
  component: pulumi.Resource,
  name: string,
  reference: pulumi.Input<string>,
  options: pulumi.CustomResourceOptions,
  action?: PullAction,
): docker.RemoteImage {
  const args: docker.RemoteImageArgs = { name: reference, keepLocally: true };
  if (action && typeof reference === "string" && connection()) {
    const pulled = declarePull(component, name, reference, action, options.dependsOn);
    args.triggers = pulled.then(() => triggersAfter(action, component));
  }
  return construct(docker.RemoteImage, name, args, options);
}

async function declarePull(
  component: pulumi.Resource,
  name: string,
  reference: string,
  action: PullAction,
  dependsOn: pulumi.ResourceOptions["dependsOn"],
): Promise<void> {
  const step = await clientStep(
    component,
    name,
    { suffix: "pull", client: REGISTRY_CLIENT },
    dependsOn,
  );
  if (action !== "pull" && action !== "update") return step.skip();
  const verb = action === "pull" ? "try pull" : "pull";
  const { stderr } = await step.run({ verb, reference });
  if (stderr && action === "pull")
    await logWarning(
      `the pull has failed, so the Docker provider tries once more: ${forTerminal(stderr)}`,
      component,
    );
}

/** A new trigger replaces the `RemoteImage`, which then looks its tag up again. */
async function triggersAfter(
  action: PullAction,
  component: pulumi.Resource,
): Promise<Record<string, string> | undefined> {
  const last = await recordedImageOf(component);
  const earlier = Number(last?.triggers?.updates ?? 0);
  const updates = action === "update" || action === "follow tag" ? earlier + 1 : earlier;
  return updates === 0 ? undefined : { updates: `${updates}` };
}

import { join, relative } from "node:path";
import * as docker from "@pulumi/docker";
import { getVersion } from "@pulumi/docker/utilities.js";
import * as pulumi from "@pulumi/pulumi";
import { construct } from "../../internal/pulumi/construct.ts";
import { secretIf } from "../../internal/pulumi/gated.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { isOnOtherEngine } from "../../internal/pulumi/otherEngine.ts";
import {
  asRefusal,
  connection,
  refusal,
  unknown,
  valueIfKnown,
} from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { rebuildTrigger } from "../compat/misbuiltImage.ts";
import { type BuiltImage, builtImageTag } from "./builtImage.ts";
import { ignoreFileOf } from "./contextFiles.ts";
import { dockerfilePathOf, needsStaging, stageContext } from "./stagedContext.ts";
import { declareTrialBuild } from "./trialBuild.ts";

export function declareBuiltImage(
  component: pulumi.Resource,
  name: string,
  { source, tag }: { readonly source: BuiltImage; readonly tag: string },
  options: pulumi.CustomResourceOptions,
  showsFailedBuild = false,
): docker.RemoteImage {
  const { repository, target, buildArgs, base, release } = source;
  const imageName = `${repository}:${tag}`;
  // The Docker provider's buildx ignores the provider's `host` and builds on the local engine.
  // With `useLegacyBuilder`, the remote engine's own BuildKit builds the image.
  const isLegacyBuilder = isOnOtherEngine(component);
  const { context, dockerfile, cleanUp } = buildPaths(component, source, isLegacyBuilder);
  const args: docker.RemoteImageArgs = {
    name: imageName,
    build: secretIf(source.hasSecret, {
      context,
      dockerfile,
      target,
      buildArgs: {
        ...buildArgs,
        ...(base !== undefined && { BASE: base }),
        ...(release !== undefined && { RELEASE: release }),
      },
      ...source.providerInputs,
      // buildx reads `label`, and the legacy builder reads `labels`.
      ...(isLegacyBuilder && { labels: source.providerInputs?.label }),
      ...withoutAttestation(component),
      ...(isLegacyBuilder && { useLegacyBuilder: true }),
    }),
    triggers: isLegacyBuilder
      ? rebuildTrigger(component, source, imageName).then((more) => ({ context: tag, ...more }))
      : { context: tag },
    keepLocally: true,
  };
  if (showsFailedBuild) {
    const trial = declareTrialBuild(component, name, source, imageName, options.dependsOn);
    args.name = trial.then(() => imageName);
  }
  const image = construct(docker.RemoteImage, name, args, options);
  void valueIfKnown(image.urn).then(cleanUp, cleanUp);
  return image;
}

export function tagOrRefuse(source: BuiltImage, component?: pulumi.Resource): string {
  try {
    return builtImageTag(source);
  } catch (error) {
    throw refusal(forTerminal(contextProblem(source, error as NodeJS.ErrnoException)), component);
  }
}

function contextProblem(
  source: BuiltImage,
  { code, path, message }: NodeJS.ErrnoException,
): string {
  const entry = path && relative(source.context, path);
  if (code !== "EACCES" || !entry) return `cannot read the build context: ${message}`;
  const ignoreFile = ignoreFileOf(source.context, dockerfilePathOf(source));
  return (
    `you may not read ${path}, which is in the build context. ` +
    `If the image does not need that path, add the line ${entry} to ${ignoreFile}`
  );
}

interface BuildPaths extends Pick<docker.types.input.RemoteImageBuild, "context" | "dockerfile"> {
  /** Removes the temporary copy of the context. */
  cleanUp(): void;
}

function buildPaths(
  component: pulumi.Resource,
  source: BuiltImage,
  isLegacyBuilder: boolean,
): BuildPaths {
  const cleanUp = () => undefined;
  if (!connection() || !needsStaging(source, isLegacyBuilder)) {
    // The legacy builder looks for a relative Dockerfile in the program's folder first.
    const dockerfile = isLegacyBuilder ? dockerfilePathOf(source) : source.dockerfile;
    return { context: source.context, dockerfile, cleanUp };
  }
  if (pulumi.runtime.isDryRun()) {
    const temporaryPath = pulumi.output(unknown as string);
    return { context: temporaryPath, dockerfile: temporaryPath, cleanUp };
  }
  const staged = stageContext(source).catch((error) => Promise.reject(asRefusal(error, component)));
  return {
    context: staged.then(({ context }) => context),
    // Given the original Dockerfile, buildx also keeps an ignored Dockerfile out of the image.
    dockerfile:
      isLegacyBuilder || source.dockerfileText !== undefined
        ? staged.then(({ context, dockerfile }) => join(context, dockerfile))
        : dockerfilePathOf(source),
    cleanUp: () => void staged.then(({ remove }) => remove(), cleanUp),
  };
}

/**
 * Returns the build option that turns off provenance attestations, or warns if the provider is too
 * old for that option. An attestation contains the build time, so with containerd's image store
 * each build would get a new image id. The new image would take the tag from other stacks, whose
 * containers would then be replaced.
 */
function withoutAttestation(component: pulumi.Resource): { provenance?: string } {
  const version = getVersion();
  if (!version.startsWith("5.0.")) return { provenance: "false" };
  logWarning(
    `@pulumi/docker ${version} cannot turn off build attestations, ` +
      "so with containerd's image store a build may replace the " +
      "containers of other stacks that use this image. Upgrade @pulumi/docker to 5.1.0 or newer",
    component,
  );
  return {};
}

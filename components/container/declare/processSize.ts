import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { processSizeProblem } from "../args/limits.ts";

/**
 * Refuses variables and words that are too large to start the container with. Reads the provider's
 * inputs instead of wrapping them in `checked`, which would make a whole list as secret or as
 * unknown as any of its items.
 */
export async function refuseLargeTexts(
  component: pulumi.Resource,
  { envs, entrypoints, command, healthcheck }: docker.ContainerArgs,
): Promise<void> {
  const variables = (await knownTexts(envs)).map((variable) => {
    const [name = ""] = variable.split("=", 1);
    return [name, variable.slice(name.length + 1)] as const;
  });
  const problem = processSizeProblem({
    environment: Object.fromEntries(variables),
    entrypoint: await knownTexts(entrypoints),
    command: await knownTexts(command),
    healthcheck: (await valueIfKnown(healthcheck))?.tests,
  });
  if (problem !== undefined) throw refusal(problem, component);
}

/** A text that a preview does not know counts as empty. */
async function knownTexts(list: docker.ContainerArgs["envs"]): Promise<string[]> {
  const items = Array.isArray(list) ? list : ((await valueIfKnown(list)) ?? []);
  return Promise.all(items.map(async (item) => (await valueIfKnown(item)) ?? ""));
}

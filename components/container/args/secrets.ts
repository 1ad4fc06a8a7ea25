import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { containsAny, partsToMask } from "../../internal/util/credentials.ts";
import type { ContainerArgs } from "./args.ts";

/** Returns the texts to mask in the output of a container and of its health check. */
export async function secretsOf(
  { envs, uploads }: Pick<docker.ContainerArgs, "envs" | "uploads">,
  args: Partial<ContainerArgs>,
): Promise<string[]> {
  const { command, entrypoint, healthcheck, mountedSecrets = [], projectSecrets = [] } = args;
  const { secret: variables } = await textsIn(envs);
  const files = (await valueIfKnown(uploads)) ?? [];
  const words = await textsIn([command, entrypoint, healthcheck]);
  return [
    ...variables.flatMap((variable) => {
      const [name = ""] = variable.split("=", 1);
      return partsToMask(name, variable.slice(name.length + 1));
    }),
    ...files.flatMap(({ file, content = "" }) => partsToMask(file, content)),
    ...[...words.secret, ...mountedSecrets].flatMap((text) => partsToMask("secret", text)),
    ...projectSecrets.filter((secret) => containsAny(words.plain, [secret])),
  ];
}

interface Texts {
  /** The strings that are Pulumi secrets, or part of a secret. */
  readonly secret: string[];
  readonly plain: string[];
}

/** Returns the known strings in an input, at any depth. */
export async function textsIn(input: unknown, isSecret = false): Promise<Texts> {
  if (pulumi.Output.isInstance(input) || input instanceof Promise) {
    const output = pulumi.output(input);
    return textsIn(await valueIfKnown(output), await pulumi.isSecret(output));
  }
  if (typeof input === "string")
    return isSecret ? { secret: [input], plain: [] } : { secret: [], plain: [input] };
  const inner = await Promise.all(
    Object.values(input ?? {}).map((each) => textsIn(each, isSecret)),
  );
  return {
    secret: inner.flatMap(({ secret }) => secret),
    plain: inner.flatMap(({ plain }) => plain),
  };
}

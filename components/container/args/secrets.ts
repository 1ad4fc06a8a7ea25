import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { partsOf } from "../../internal/util/mask.ts";
import type { ContainerArgs } from "./args.ts";

// Chooses what to mask in the output of a failed container. Every variable of a Compose file or an
// env file is a Pulumi secret, and masking values such as `1`, `true` or `db` would hide the error.

const MIN_LENGTH = 6;
export const CREDENTIAL_NAME = /pass|pwd|secret|token|key/i;
const SWITCH = /^(.?|true|false|yes|no|on|off)$/i;
/** Matches a setting such as `password: VALUE` in a configuration file or a connection string. */
const CREDENTIAL_SETTING =
  /(?:pass|pwd|secret|token|key)\w{0,20}["']? ?[:= ] ?["']?([^\s"';&,]+)/gi;

/** Returns the texts to mask for a secret value. `name` is the value's variable or file. */
export function partsToMask(name: string, value: string): string[] {
  const settings = [...value.matchAll(CREDENTIAL_SETTING)].map(([, setting = ""]) => setting);
  const parts = [...partsOf(value), ...settings].filter(({ length }) => length >= MIN_LENGTH);
  if (CREDENTIAL_NAME.test(name) && !SWITCH.test(value.trim())) parts.push(value.trim());
  return parts;
}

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

export const containsAny = (texts: readonly string[], secrets: readonly string[]): boolean =>
  texts.some((text) => secrets.some((secret) => text.includes(secret)));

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

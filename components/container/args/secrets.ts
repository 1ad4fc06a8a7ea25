import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { partsOf } from "../../internal/util/mask.ts";
import type { ContainerArgs } from "./args.ts";

// Chooses what to mask in the output of a failed container. Every variable of a Compose file or an
// env file is a Pulumi secret, and masking values such as `1`, `true` or `db` would hide the error.

const MIN_LENGTH = 6;
const CREDENTIAL_NAME = /pass|pwd|secret|token|key/i;
const SWITCH = /^(.?|true|false|yes|no|on|off)$/i;
/** Matches a setting such as `password: VALUE` in a configuration file or a connection string. */
const CREDENTIAL_SETTING =
  /(?:pass|pwd|secret|token|key)\w{0,20}["']? ?[:= ] ?["']?([^\s"';&,]+)/gi;

/** Returns the texts to mask for a secret value. `name` is the value's variable or file. */
function partsToMask(name: string, value: string): string[] {
  const settings = [...value.matchAll(CREDENTIAL_SETTING)].map(([, setting = ""]) => setting);
  const parts = [...partsOf(value), ...settings].filter(({ length }) => length >= MIN_LENGTH);
  if (CREDENTIAL_NAME.test(name) && !SWITCH.test(value.trim())) parts.push(value.trim());
  return parts;
}

/** Returns the texts to mask in the output of a container and of its health check. */
export async function secretsOf(
  { envs, uploads }: docker.ContainerArgs,
  { command, entrypoint, healthcheck, mountedSecrets = [] }: Partial<ContainerArgs>,
): Promise<string[]> {
  const variables = await secretTextsIn(envs);
  const files = (await valueIfKnown(uploads)) ?? [];
  const words = await secretTextsIn([command, entrypoint, healthcheck]);
  return [
    ...variables.flatMap((variable) => {
      const [name = ""] = variable.split("=", 1);
      return partsToMask(name, variable.slice(name.length + 1));
    }),
    ...files.flatMap(({ file, content = "" }) => partsToMask(file, content)),
    ...[...words, ...mountedSecrets].flatMap((text) => partsToMask("secret", text)),
  ];
}

/** Returns the strings in an input, at any depth, that are Pulumi secrets or part of a secret. */
async function secretTextsIn(input: unknown, isSecret = false): Promise<string[]> {
  if (pulumi.Output.isInstance(input))
    return (await pulumi.isSecret(input)) ? secretTextsIn(await valueIfKnown(input), true) : [];
  if (typeof input === "string") return isSecret ? [input] : [];
  const inner = Object.values(input ?? {}).map((each) => secretTextsIn(each, isSecret));
  return (await Promise.all(inner)).flat();
}

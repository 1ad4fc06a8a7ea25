import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { containsAny, partsToMask } from "../../internal/util/credentials.ts";
import type { ContainerArgs } from "../args/args.ts";
import { secretsOf, textsIn } from "../args/secrets.ts";

// Pulumi tracks secrecy by field, so the password of `environment` would be readable in `command`.

/** Inputs that name objects. Outputs, records and messages show those names anyway. */
const NAMING_INPUTS = [
  "hostname",
  "image",
  "mounts",
  "name",
  "networkMode",
  "networksAdvanced",
  "ports",
  "tmpfs",
  "uploads",
  "volumes",
];

/** Returns, as Pulumi secrets, the inputs that have one of the container's secrets in plain text. */
export async function concealedInputs(
  inputs: docker.ContainerArgs,
  args: ContainerArgs,
): Promise<Partial<docker.ContainerArgs>> {
  const { labels, logging, projectSecrets = [] } = args;
  const { secret: settings } = await textsIn([labels, logging]);
  const secrets = [
    ...(await secretsOf(inputs, args)),
    ...settings.flatMap((text) => partsToMask("", text)),
    ...projectSecrets,
  ];
  const concealed: Record<string, unknown> = {};
  for (const [key, input] of Object.entries(inputs)) {
    if (NAMING_INPUTS.includes(key)) continue;
    const { plain } = await textsIn(input);
    if (containsAny(plain, secrets)) concealed[key] = pulumi.secret(input);
  }
  return concealed;
}

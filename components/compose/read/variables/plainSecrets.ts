import * as pulumi from "@pulumi/pulumi";
import { isLab } from "../../../internal/pulumi/commandLines.ts";
import { connection, isSecretSetting, valueIfKnown } from "../../../internal/pulumi/sdk.ts";
import { quoteIfNeeded } from "../../../internal/util/quote.ts";

/**
 * Returns a problem for each secret variable that the stack's settings file has in plain text.
 * `pulumi new --config` ignores a template's `secret: true`, and `requireSecret` accepts the result.
 */
export async function plainSecretProblems(
  variables: Readonly<Record<string, pulumi.Input<string>>>,
): Promise<string[]> {
  // Pulumi's mocks have no settings file, and a lab marks plain variables as secrets too.
  if (!connection() || isLab()) return [];
  const settings = Object.entries(pulumi.runtime.allConfig());
  const stack = `--stack ${quoteIfNeeded(pulumi.getStack())}`;
  const problems = new Set<string>();
  for (const input of Object.values(variables)) {
    if (!(await pulumi.isSecret(pulumi.output(input)))) continue;
    const secret = await valueIfKnown(input);
    const keys = settings.filter(([, value]) => value && value === secret).map(([key]) => key);
    // Naming a plain setting that merely equals an encrypted setting would give the secret away.
    if (keys.some(isSecretSetting)) continue;
    for (const key of keys.map(quoteIfNeeded)) {
      problems.add(
        `the setting ${key} is used as a secret, but the stack's settings file has it in plain text. ` +
          `Encrypt the setting before you commit the file: value=$(pulumi config get ${stack} ${key}) && printf %s "$value" | pulumi config set ${stack} --secret ${key}`,
      );
    }
  }
  return [...problems];
}

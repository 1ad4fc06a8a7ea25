import * as pulumi from "@pulumi/pulumi";
import { secretIf } from "../../internal/pulumi/gated.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { MaskedRecord, SecretsRecord } from "../../internal/state/records/script.ts";
import { LAST_OUTPUT, type ScriptRun, valuesOf } from "../../internal/state/scriptRun.ts";
import { maskParts, partsOf } from "../../internal/util/mask.ts";
import type { Variables } from "../access/lastRun.ts";
import type { HostScriptArgs } from "./args.ts";

// Masks secrets in the messages of drift probes, and tells mask.sh what to mask in the other verbs.
// Pulumi's own masking is not enough: it covers only the secrets in the stack's configuration, and
// only where a message contains the whole secret.

export interface ProbeValues {
  readonly secrets: readonly string[];
  /** The values of the variables that are known not to be secret. */
  readonly publicValues?: readonly string[];
}

const isSecretNow = async (value: pulumi.Input<string> | undefined): Promise<boolean> =>
  typeof value === "object" && pulumi.isSecret(pulumi.output(value));

/** Adds the names of the secrets to a script's variables, for the probes of later runs. */
export function withSecretNames(variables: Variables, secretOutput: boolean): Variables {
  const names = secretNamesOf(variables, secretOutput);
  return { ...variables, ...SecretsRecord.write({ names }) };
}

async function secretNamesOf(variables: Variables, secretOutput: boolean): Promise<string[]> {
  const perVariable = Object.entries(variables).map(async ([name, value]) =>
    (await isSecretNow(value)) ? [name] : [],
  );
  const names = (await Promise.all(perVariable)).flat();
  if (secretOutput) names.push(LAST_OUTPUT);
  return names.sort();
}

/** Returns the variable with the texts to mask on the host: `chosen`, or else the secret variables. */
export function maskedTextsVariable(
  variables: Variables,
  chosen: HostScriptArgs["masked"],
): Variables {
  const texts = Promise.resolve(chosen ?? partsOfSecrets(variables)).then((wanted) => {
    const lines = wanted.flatMap((text) => text.split(/[\n\0]/)).filter(Boolean);
    return secretIf(lines.length > 0, [...new Set(lines)].sort());
  });
  return MaskedRecord.write({ texts: pulumi.output(texts) });
}

async function partsOfSecrets(variables: Variables): Promise<string[]> {
  const perVariable = Object.values(variables).map(async (variable) =>
    (await isSecretNow(variable)) ? partsOf(String((await valueIfKnown(variable)) ?? "")) : [],
  );
  return (await Promise.all(perVariable)).flat();
}

/**
 * Returns the secrets that a script's drift probe could print. The probe runs with the values
 * recorded in the Pulumi state, and an interrupted update may have left new values on the host.
 */
export async function secretsOf(
  last: ScriptRun,
  variables: Variables,
  secretOutput: boolean,
): Promise<ProbeValues> {
  const secrets: string[] = [];
  const publicValues: string[] = [];
  for (const { variable, value, wasSecret } of valuesOf(last)) {
    // Without a list of the secrets, any value that has changed may have been a secret.
    const mustMask = wasSecret ?? (await valueIfKnown(variables[variable])) !== value;
    if (mustMask || (await isSecretNow(variables[variable]))) secrets.push(value);
    else publicValues.push(value);
  }
  for (const variable of Object.values(variables)) {
    const value = await valueIfKnown(variable);
    if (value !== undefined && (await isSecretNow(variable))) secrets.push(String(value));
  }
  const hadSecretOutput = SecretsRecord.read(last)?.names.includes(LAST_OUTPUT);
  if (secretOutput || hadSecretOutput) secrets.push(last.output ?? "");
  return { secrets, publicValues };
}

/**
 * Masks the given secrets in the message of a drift probe. The message is a single line that
 * probes.sh may have truncated, so it may contain only part of a secret.
 */
export function maskProbeSecrets(reason: string, { secrets, publicValues }: ProbeValues): string {
  // Truncating the message may have split a UTF-8 character, so drop trailing replacement
  // characters.
  const text = reason.replace(/\ufffd+$/, "");
  return maskParts(
    text,
    secrets.flatMap((secret) => partsOf(secret, publicValues)),
  );
}

import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedOutput } from "../../internal/shell/frame.ts";
import { parseAssignments } from "../../internal/shell/scriptText.ts";
import { maskParts, partsOf } from "../../internal/util/mask.ts";
import type { LastRun, Variables } from "../access/lastRun.ts";

// Masks secrets in the messages of drift probes. Pulumi's own masking is not enough: it covers only
// the secrets in the stack's configuration, and only where a message contains the whole secret.

export interface ProbeValues {
  readonly secrets: readonly string[];
  /** The values of the variables that are known not to be secret. */
  readonly publicValues?: readonly string[];
}

/** The variable in which a drift probe gets the script's recorded output. */
const OUTPUT = "PULUMI_COMMAND_STDOUT";
/**
 * The variable that lists the names of a script's secrets. The Pulumi state has all variables in
 * one text, and so cannot show which variables are secret.
 */
const SECRET_NAMES = "dockernet_secrets";

const recordedVariablesOf = (last: LastRun | undefined) => parseAssignments(last?.stdin ?? "");
const isSecretNow = (value: pulumi.Input<string> | undefined): Promise<boolean> =>
  pulumi.isSecret(pulumi.output(value));

/** Adds the names of the secrets to a script's variables, for the probes of later runs. */
export function withSecretNames(
  variables: Variables,
  secretOutput: boolean,
  lastRun: Promise<LastRun | undefined>,
): Variables {
  const names = lastRun.then((last) => secretNamesOf(last, variables, secretOutput));
  return { ...variables, [SECRET_NAMES]: names };
}

async function secretNamesOf(
  last: LastRun | undefined,
  variables: Variables,
  secretOutput: boolean,
): Promise<string> {
  const recorded = recordedVariablesOf(last);
  const formerNames = recorded[SECRET_NAMES]?.split(" ") ?? [];
  const perVariable = Object.entries(variables).map(async ([name, value]) => {
    // A preview lacks the secrecy that a value gets from a gate (gatedExceptInPreview), and must
    // not show a change for that.
    const staysSecret =
      formerNames.includes(name) && (await valueIfKnown(value)) === recorded[name];
    return staysSecret || (await isSecretNow(value)) ? [name] : [];
  });
  const names = (await Promise.all(perVariable)).flat();
  if (secretOutput) names.push(OUTPUT);
  return names.sort().join(" ");
}

/**
 * Returns the secrets that a script's drift probe could print. The probe runs with the values
 * recorded in the Pulumi state, and an interrupted update may have left new values on the host.
 */
export async function secretsOf(
  last: LastRun,
  variables: Variables,
  secretOutput: boolean,
): Promise<ProbeValues> {
  const { [SECRET_NAMES]: listed, ...recorded } = recordedVariablesOf(last);
  const formerNames = listed?.split(" ");
  const secrets: string[] = [];
  const publicValues: string[] = [];
  for (const [name, value] of Object.entries(recorded)) {
    // Older releases listed no names, so any value that has changed may have been a secret.
    const wasSecret =
      formerNames?.includes(name) ?? (await valueIfKnown(variables[name])) !== value;
    if (wasSecret || (await isSecretNow(variables[name]))) secrets.push(value);
    else publicValues.push(value);
  }
  for (const variable of Object.values(variables)) {
    const value = await valueIfKnown(variable);
    if (value !== undefined && (await isSecretNow(variable))) secrets.push(String(value));
  }
  if (secretOutput || formerNames?.includes(OUTPUT))
    secrets.push(recordedOutput(last.stdout ?? ""));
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

import * as pulumi from "@pulumi/pulumi";
import type { LastRun, Variables } from "../host-access/lastRun.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { maskParts, partsOf } from "../lib/util/mask.ts";
import { recordedOutput } from "../shell/frame.ts";
import { parseAssignments } from "../shell/scriptText.ts";

// Masks secrets in the messages of drift probes. Pulumi's own masking is not enough: it covers only
// the secrets in the stack's configuration, and only where a message contains the whole secret.

export interface ProbeValues {
  readonly secrets: readonly string[];
  /** The values of the variables that are known not to be secret. */
  readonly publicValues?: readonly string[];
}

/**
 * Returns the secrets that a script's drift probe could print. The probe runs with the values
 * recorded in the Pulumi state, which may differ from the program's current values.
 */
export async function secretsOf(
  last: LastRun,
  variables: Variables,
  secretOutput: boolean,
): Promise<ProbeValues> {
  const perVariable = Object.entries(parseAssignments(last.stdin ?? "")).map(
    async ([name, recorded]) => {
      const current = pulumi.output(variables[name]);
      // The Pulumi state, as this program reads it, does not show which values are secret. A
      // recorded value that differs from the current value may be an old secret, so mask it too.
      const isSecret =
        (await pulumi.isSecret(current)) || (await valueIfKnown(current)) !== recorded;
      return { recorded, isSecret };
    },
  );
  const output = secretOutput ? [recordedOutput(last.stdout ?? "")] : [];
  const values = await Promise.all(perVariable);
  return {
    secrets: [
      ...values.filter(({ isSecret }) => isSecret).map(({ recorded }) => recorded),
      ...output,
    ],
    publicValues: values.filter(({ isSecret }) => !isSecret).map(({ recorded }) => recorded),
  };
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

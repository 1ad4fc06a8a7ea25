import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { maskParts, partsOf } from "../lib/util/mask.ts";
import { recordedOutput } from "./frame.ts";
import type { LastRun, Variables } from "./lastRun.ts";
import { parseAssignments } from "./scriptText.ts";

// Masks secrets in the messages of drift probes. Pulumi's own masking is not enough: it covers only
// the secrets in the stack's configuration, and only where a message contains the whole secret.

/**
 * Returns the secrets that a script's drift probe could print. The probe runs with the values
 * recorded in the Pulumi state, which may differ from the program's current values.
 */
export async function secretsOf(
  last: LastRun,
  variables: Variables,
  secretOutput: boolean,
): Promise<string[]> {
  const perVariable = Object.entries(parseAssignments(last.stdin ?? "")).map(
    async ([name, recorded]) => {
      const current = pulumi.output(variables[name]);
      // The Pulumi state, as this program reads it, does not show which values are secret. A
      // recorded value that differs from the current value may be an old secret, so mask it too.
      const isSecret =
        (await pulumi.isSecret(current)) || (await valueIfKnown(current)) !== recorded;
      return isSecret ? [recorded] : [];
    },
  );
  const output = secretOutput ? [recordedOutput(last.stdout ?? "")] : [];
  return [...(await Promise.all(perVariable)).flat(), ...output];
}

/**
 * Masks the given secrets in the message of a drift probe. The message is a single line that
 * probes.sh may have truncated, so it may contain only part of a secret.
 */
export function maskProbeSecrets(reason: string, secrets: readonly string[]): string {
  // Truncating the message may have split a UTF-8 character, so drop trailing replacement
  // characters.
  const text = reason.replace(/\ufffd+$/, "");
  return maskParts(text, secrets.flatMap(partsOf));
}

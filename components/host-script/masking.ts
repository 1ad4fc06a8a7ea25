import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { unframed } from "./frame.ts";
import type { LastRun, Variables } from "./lastRun.ts";
import { stripControlCharacters } from "./probe.ts";
import { parseAssignments } from "./scriptText.ts";

// Masks secrets in the messages of drift probes. Pulumi's own masking is not enough: it covers only
// the secrets in the stack's configuration, and only where a message contains the whole secret.

const MASK = "[secret]";
/**
 * A secret shorter than this many characters is masked only as a whole word. Masking it inside
 * other words would let a reader guess the secret from the gaps.
 */
const SHORT = 4;
/**
 * A word inside a secret is also masked on its own if it has at least this many characters. An
 * example is the token in the secret line `token TOKEN`.
 */
const LONG_WORD = 12;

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
  const output = secretOutput ? [unframed(last.stdout) ?? last.stdout ?? ""] : [];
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
  const hidden = Array<boolean>(text.length).fill(false);
  for (const part of new Set(secrets.flatMap(partsOf))) {
    for (let at = 0; at < text.length; at++) {
      if (beginsAt(text, at, part)) hidden.fill(true, at, at + part.length);
    }
  }
  const shown = hidden.map((isHidden, at) => {
    if (!isHidden) return text[at];
    return hidden[at - 1] ? "" : MASK;
  });
  return shown.join("");
}

/** Returns the parts of a secret to mask: each line, each long word, and any URL credentials. */
const partsOf = (secret: string): string[] =>
  [
    ...secret.split("\n"),
    ...secret.split(/\s+/).filter((word) => word.length >= LONG_WORD),
    ...(secret.match(/(?<=:\/\/)[^\s/]+(?=@)/g) ?? []),
  ]
    .map(stripControlCharacters)
    .filter((part) => part !== "");

function beginsAt(text: string, at: number, part: string): boolean {
  const found = text.slice(at, at + part.length);
  if (found.length >= SHORT) return part.startsWith(found);
  return found === part && !/[a-z\d]/i.test(text.charAt(at - 1) + text.charAt(at + part.length));
}

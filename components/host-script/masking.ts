import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { unframed } from "./frame.ts";
import type { LastRun, Variables } from "./lastRun.ts";
import { printable } from "./probe.ts";
import { assignedIn } from "./scriptText.ts";

// Pulumi masks only the secrets of the stack's settings in a program's messages, and only if they
// are whole.

const MASK = "[secret]";
/** A shorter secret is masked only as a word: inside other words the gaps would give it away. */
const SHORT = 4;
/**
 * A word of a secret that is this long is masked on its own, like the token in the line
 * `token TOKEN`.
 */
const LONG_WORD = 12;

/**
 * The secrets that a probe knows. It runs with the recorded values, which the program may no longer
 * have.
 */
export async function secretsOf(
  last: LastRun,
  variables: Variables,
  secretOutput: boolean,
): Promise<string[]> {
  const each = Object.entries(assignedIn(last.stdin ?? "")).map(async ([name, recorded]) => {
    const current = pulumi.output(variables[name]);
    // The state reaches a program without the marks of secrets, so any former value may have been
    // one.
    const isSecret = (await pulumi.isSecret(current)) || (await valueIfKnown(current)) !== recorded;
    return isSecret ? [recorded] : [];
  });
  const output = secretOutput ? [unframed(last.stdout) ?? last.stdout ?? ""] : [];
  return [...(await Promise.all(each)).flat(), ...output];
}

/**
 * The reason of a probe without these secrets. A reason is one line, and its end may be cut off
 * (probes.sh).
 */
export function masked(reason: string, secrets: readonly string[]): string {
  // What is left of a character that was cut in two.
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

/** Its lines, its long words, and the login of a URL. */
const partsOf = (secret: string): string[] =>
  [
    ...secret.split("\n"),
    ...secret.split(/\s+/).filter((word) => word.length >= LONG_WORD),
    ...(secret.match(/(?<=:\/\/)[^\s/]+(?=@)/g) ?? []),
  ]
    .map(printable)
    .filter((part) => part !== "");

function beginsAt(text: string, at: number, part: string): boolean {
  const found = text.slice(at, at + part.length);
  if (found.length >= SHORT) return part.startsWith(found);
  return found === part && !/[a-z\d]/i.test(text.charAt(at - 1) + text.charAt(at + part.length));
}

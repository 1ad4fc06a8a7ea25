import { stripControlCharacters } from "./controlCharacters.ts";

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
 * Returns the parts of a secret to mask: each line, each long word, and any URL credentials. A word
 * that is one of `publicValues`, such as a name in a secret list, is masked only with its line.
 */
export function partsOf(secret: string, publicValues: readonly string[] = []): string[] {
  const isSecretWord = (word: string): boolean =>
    word.length >= LONG_WORD && !publicValues.includes(word.replace(/[:,]$/, ""));
  const credentials = secret.match(/(?<=:\/\/)[^\s/]+(?=@)/g) ?? [];
  const parts = [
    ...secret.split("\n"),
    ...secret.split(/\s+/).filter(isSecretWord),
    ...credentials,
    ...credentials.map((userAndPassword) => userAndPassword.replace(/^[^:]*:/, "")),
  ];
  return parts
    .flatMap((part) => [part.trim(), stripControlCharacters(part)])
    .filter((part) => part !== "");
}

/** Masks each of `parts` in a text, and the beginning of a part at which the text is cut off. */
export function maskParts(text: string, parts: readonly string[]): string {
  const hidden = Array<boolean>(text.length).fill(false);
  for (const part of new Set(parts)) {
    const start = part.slice(0, SHORT);
    for (let at = text.indexOf(start); at >= 0; at = text.indexOf(start, at + 1)) {
      if (beginsAt(text, at, part)) hidden.fill(true, at, at + part.length);
    }
  }
  const shown = hidden.map((isHidden, at) => {
    if (!isHidden) return text[at];
    return hidden[at - 1] ? "" : MASK;
  });
  return shown.join("");
}

function beginsAt(text: string, at: number, part: string): boolean {
  const found = text.slice(at, at + part.length);
  if (found.length >= SHORT) return part.startsWith(found);
  return found === part && !/[a-z\d]/i.test(text.charAt(at - 1) + text.charAt(at + part.length));
}

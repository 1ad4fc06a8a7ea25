/** Quotes a string as one word of POSIX sh. */
export const quote = (value: string): string => `'${value.replaceAll("'", `'\\''`)}'`;

/** zsh expands a leading `=`. */
const PLAIN = /^(?!=)[\w@%+=:,./-]+$/;
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}]/u;

/**
 * Quotes a string only if a shell would need that, for commands that people read and paste. The
 * result is one line of visible characters, and stays one word if the password of an address in it
 * is masked on its way to the terminal.
 */
export function word(value: string): string {
  const mayBeMasked = value.slice(0, value.lastIndexOf("@") + 1).includes(":");
  if (INVISIBLE.test(value) || (mayBeMasked && value.includes("'"))) return spelledOut(value);
  return PLAIN.test(value) && !mayBeMasked ? value : quote(value);
}

const inOctal = (text: string): string =>
  Array.from(
    new TextEncoder().encode(text),
    (byte) => `\\${byte.toString(8).padStart(3, "0")}`,
  ).join("");

/**
 * Every shell has printf. Only newlines at the end, which `$()` drops, need `$''`: dash takes that
 * as plain text.
 */
function spelledOut(value: string): string {
  let end = value.length;
  while (value[end - 1] === "\n") end--;
  const format = value.slice(0, end).replace(/^-|[^\w @+=:,./-]/gu, inOctal);
  const newlines = end < value.length ? `$'${inOctal(value.slice(end))}'` : "";
  return `"$(printf '${format}')"${newlines}`;
}

/** Quotes a string as one word of POSIX sh. */
export const quote = (value: string): string => `'${value.replaceAll("'", `'\\''`)}'`;

/**
 * Matches a word that needs no shell quoting. A leading `=` needs quoting, because zsh expands it.
 */
const PLAIN = /^(?!=)[\w@%+=:,./-]+$/;
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}]/u;

/**
 * Quotes a string only if a shell requires it, for commands that people read and paste. The result
 * is one line of visible characters. If the string contains a URL with a password, the result
 * remains a single shell word even after the password is masked for the terminal.
 */
export function quoteIfNeeded(value: string): string {
  const mayBeMasked = value.slice(0, value.lastIndexOf("@") + 1).includes(":");
  if (INVISIBLE.test(value) || (mayBeMasked && value.includes("'"))) return asPrintfWord(value);
  return PLAIN.test(value) && !mayBeMasked ? value : quote(value);
}

const inOctal = (text: string): string =>
  Array.from(
    new TextEncoder().encode(text),
    (byte) => `\\${byte.toString(8).padStart(3, "0")}`,
  ).join("");

/**
 * Writes a string as a `printf` substitution with octal escapes, which works in every shell. `$()`
 * drops trailing newlines, so only these are written as `$''`, a syntax that dash does not support.
 */
function asPrintfWord(value: string): string {
  let end = value.length;
  while (value[end - 1] === "\n") end--;
  const format = value.slice(0, end).replace(/^-|[^\w @+=:,./-]/gu, inOctal);
  const newlines = end < value.length ? `$'${inOctal(value.slice(end))}'` : "";
  return `"$(printf '${format}')"${newlines}`;
}

/**
 * Characters that control a terminal, reorder text, or that XML cannot contain; not the end of a
 * line.
 */
const CONTROLS = /(?!\n)[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029\ufffe\uffff]/gu;
/**
 * Matches a secret at the end of a string: a URL's password (but not its port), or an HTTP URL's
 * user, which may be a token.
 */
const SECRET = /(?<=:\/\/[^/:@]*:)(?!\d+\/).+$|(?<=https?:\/\/)[^/:@]+$/i;
/**
 * Same, and the password in `user:password`, which programs accept for a proxy as
 * `user:password@host:port`.
 */
const BARE_SECRET = new RegExp(`${SECRET.source}|(?<=(?:^|[='])[\\w.%+-]+:)(?!/).+$`, "i");
const HOST_AND_PORT = /^@(\[[\da-f:]+\]|[\w.-]+):\d{1,5}(?![\w.])/i;

/**
 * Text for a terminal or a report: control characters become escapes as in JSON, so that the values
 * of a JSON text stay as they are, and passwords in addresses become asterisks.
 */
export const printable = (text: string): string =>
  text
    .replace(/\r$/gm, "")
    .replaceAll("\t", " ")
    .replace(CONTROLS, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`)
    .replace(/[^\s"]+/g, masked);

/** A password may contain `@`, so it ends at the last one of a word. */
function masked(word: string): string {
  const at = word.lastIndexOf("@");
  if (at < 0) return word;
  const host = word.slice(at);
  return word.slice(0, at).replace(HOST_AND_PORT.test(host) ? BARE_SECRET : SECRET, "***") + host;
}

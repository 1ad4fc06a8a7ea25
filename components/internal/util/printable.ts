/**
 * Matches characters that are unsafe to print: terminal controls, characters that reorder text, and
 * characters that XML cannot contain. A newline is allowed.
 */
const CONTROLS = /(?!\n)[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029\ufffe\uffff]/gu;
/**
 * Matches the secret at the end of the text before a URL's `@`. The secret is the password, or a
 * user name without a password in an HTTP URL, which may be a token. A port number does not match.
 */
const SECRET = /(?<=:\/\/[^/:@]*:)(?!\d+\/).+$|(?<=https?:\/\/)[^/:@]+$/i;
/**
 * Matches everything that `SECRET` matches, and also the password in a proxy address without a
 * scheme: `user:password@host:port`.
 */
const BARE_SECRET = new RegExp(`${SECRET.source}|(?<=(?:^|[='])[\\w.%+-]+:)(?!/).+$`, "i");
const HOST_AND_PORT = /^@(\[[\da-f:]+\]|[\w.-]+):\d{1,5}(?![\w.])/i;

/**
 * Makes text safe to print on a terminal or in a report. Passwords in URLs become asterisks.
 * Control characters become JSON escapes, so that JSON output still parses to the same values.
 */
export const printable = (text: string): string =>
  text
    .replace(/\r$/gm, "")
    .replaceAll("\t", " ")
    .replace(CONTROLS, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`)
    .replace(/[^\s"]+/g, masked);

/**
 * Replaces the password in a URL or proxy address with asterisks. A password may contain `@`, so
 * the password is taken to end at the word's last `@`.
 */
function masked(word: string): string {
  const at = word.lastIndexOf("@");
  if (at < 0) return word;
  const host = word.slice(at);
  const secret = HOST_AND_PORT.test(host) ? BARE_SECRET : SECRET;
  return word.slice(0, at).replace(secret, "***") + host;
}

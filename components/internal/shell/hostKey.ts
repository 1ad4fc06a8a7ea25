/** An ed25519 key in base64: a fixed header (RFC 8709, section 4), and 32 bytes. */
const ED25519 = /^AAAAC3NzaC1lZDI1NTE5AAAAI[A-P][A-Za-z\d+/]{42}$/;
const KEY_LENGTH = 68;

/** True if `word` is the complete second word of an ed25519 public key. */
export const isEd25519 = (word: string): boolean => ED25519.test(word);

/**
 * Returns what is wrong with the text after `ssh-ed25519`, or undefined if that text begins with a
 * complete key. Further words are a comment.
 */
export function keyDamage(hostKey: string): string | undefined {
  const [, key = "", ...others] = hostKey.split(/\s+/, KEY_LENGTH);
  if (isEd25519(key)) return undefined;
  // A comment after a truncated key could complete the key by chance, but rarely at a word's end.
  const joined = others.map((_, last) => key + others.slice(0, last + 1).join(""));
  if (joined.some(isEd25519))
    return `the key has a space or line break after ${key.length} characters. Remove the break`;
  const cause =
    key.length === KEY_LENGTH
      ? "the key has a wrong character"
      : `the key has ${key.length} characters instead of ${KEY_LENGTH}`;
  return `${cause}. Copy the whole line of /etc/ssh/ssh_host_ed25519_key.pub on that machine`;
}

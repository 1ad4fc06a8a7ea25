import { partsOf } from "./mask.ts";

// Chooses which texts of a container count as secrets. Every variable of a Compose file or an env
// file is a Pulumi secret, and masking values such as `1`, `true` or `db` would hide the error.

const MIN_LENGTH = 6;
export const CREDENTIAL_NAME = /pass|pwd|secret|token|key/i;
const SWITCH = /^(.?|true|false|yes|no|on|off)$/i;
/** Matches a setting such as `password: VALUE` in a configuration file or a connection string. */
const CREDENTIAL_SETTING =
  /(?:pass|pwd|secret|token|key)\w{0,20}["']? ?[:= ] ?["']?([^\s"';&,]+)/gi;

/** Returns the texts to mask for a secret value. `name` is the value's variable or file. */
export function partsToMask(name: string, value: string): string[] {
  const settings = [...value.matchAll(CREDENTIAL_SETTING)].map(([, setting = ""]) => setting);
  const parts = [...partsOf(value), ...settings].filter(({ length }) => length >= MIN_LENGTH);
  if (CREDENTIAL_NAME.test(name) && !SWITCH.test(value.trim())) parts.push(value.trim());
  return parts;
}

export const containsAny = (texts: readonly string[], secrets: readonly string[]): boolean =>
  texts.some((text) => secrets.some((secret) => text.includes(secret)));

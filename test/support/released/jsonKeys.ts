import type { Checkout } from "./checkout.ts";

/** The `lab` subcommands whose JSON output is compared with that of the newest release. */
const COMMANDS = [
  "verify ENV --json",
  "doctor ENV --json",
  "inspect ENV --json",
  "graph ENV --live --format json",
  "recover ENV --json",
];

/**
 * JSON fields that are maps keyed by environment data. The keys inside these maps are not part of
 * the output format, so they are not collected.
 */
const DATA = ["labels", "options", "addresses", "facts", "live"];

/**
 * Returns the path of every key in the JSON output of the `lab` subcommands, such as
 * `verify.title`.
 */
export async function jsonKeys({ shell }: Checkout, environment: string): Promise<string[]> {
  const keys = new Set<string>();
  const collect = (path: string, value: unknown): void => {
    if (Array.isArray(value)) for (const each of value) collect(path, each);
    else if (typeof value === "object" && value !== null) {
      for (const [key, inner] of Object.entries(value)) {
        keys.add(`${path}.${key}`);
        if (!DATA.includes(key)) collect(`${path}.${key}`, inner);
      }
    }
  };
  for (const command of COMMANDS) {
    collect(
      command.replace(/ .*/, ""),
      JSON.parse(await shell(`npx lab ${command.replace("ENV", environment)} || :`)),
    );
  }
  return [...keys].sort();
}

/**
 * The keys that the changelog lists as removed, each with the key that has the same value. Empty
 * this table when the newest release no longer prints these keys.
 */
const REMOVED: Readonly<Record<string, string>> = {
  says: "title",
  found: "actual",
  machine: "host",
  mend: "fix",
};

/** Drops the path of a removed key, but only if the same object also has that key's successor. */
export const withoutRemovedKeys = (paths: readonly string[]): string[] =>
  paths.filter((path) => {
    const successor = path.replace(/\w+$/, (key) => REMOVED[key] ?? key);
    return successor === path || !paths.includes(successor);
  });

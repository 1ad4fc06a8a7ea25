import type { Checkout } from "./checkout.ts";

/** The `lab` subcommands that can print JSON in every release. */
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

import type { Checkout } from "./checkout.ts";

/** Commands with JSON output that every release has. */
const COMMANDS = [
  "verify ENV --json",
  "doctor ENV --json",
  "inspect ENV --json",
  "graph ENV --live --format json",
  "recover ENV --json",
];

/** Maps whose keys are names or facts of the environment, and not part of the format. */
const DATA = ["labels", "options", "addresses", "facts", "live"];

/** The paths of all keys in the JSON of `lab` for an environment, such as `verify.title`. */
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

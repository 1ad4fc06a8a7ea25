import { type ComposeCall, ComposeError, composeConfig } from "./command.ts";
import type { ComposeModel } from "./model.ts";

// Compose replaces an unset variable with an empty string, and only warns. dockernet refuses unset
// variables, so that an empty password or path cannot reach a container.

const UNSET = /^The "(\w+)" variable is not set/;
const MARK = "dockernet-unset-";

export const isAboutUnsetVariable = (warning: string): boolean => UNSET.test(warning);

/**
 * Returns a problem for each Compose key that uses a variable which Compose has reported as not
 * set.
 */
export function unsetVariables(call: ComposeCall, warnings: readonly string[]): string[] {
  const names = warnings.flatMap((warning) => UNSET.exec(warning)?.[1] ?? []);
  return names.flatMap((name) =>
    placesOf(name, call).map(
      (place) =>
        `${place}: the variable ${name} is not set. ` +
        `Set ${name} in .env or in your shell, or give it a default: \${${name}:-VALUE}`,
    ),
  );
}

/**
 * Returns the paths of the Compose keys that use the variable `name`. Finds the keys by reading the
 * project again with a marker as the variable's value. Services of inactive profiles are not in
 * Compose's output, so their keys are not reported.
 */
function placesOf(name: string, call: ComposeCall): string[] {
  try {
    const { json } = composeConfig({ ...call, variables: { [name]: MARK } });
    return [...new Set(markedPaths(JSON.parse(json), []))];
  } catch (error) {
    // Compose rejects the text that stands in for the unset variable if the variable is used in a
    // typed key, such as a port. The key cannot be identified then, so name the whole Compose file.
    if (error instanceof ComposeError) return ["the Compose file"];
    throw error;
  }
}

function markedPaths(value: unknown, path: readonly string[]): string[] {
  if (typeof value === "string") return value.includes(MARK) ? [path.join(".")] : [];
  if (Array.isArray(value)) return value.flatMap((item) => markedPaths(item, path));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    if (path.length === 0 && key.startsWith("x-")) return [];
    return key.includes(MARK) ? [path.join(".")] : markedPaths(inner, [...path, key]);
  });
}

const LOOKUP_KEY = "x-dockernet-variables";

/**
 * Returns the values of the environment variables that secrets and configs refer to. Compose does
 * the lookup, because a variable may be defined in an env file.
 */
export function secretAndConfigVariables(
  call: ComposeCall,
  { secrets = {}, configs = {} }: ComposeModel,
): Record<string, string> {
  const sources = [...Object.values(secrets), ...Object.values(configs)];
  const names = sources
    .flatMap(({ environment }) => environment ?? [])
    .filter((name) => /^[A-Za-z_]\w*$/.test(name));
  if (names.length === 0) return {};
  const lookups = Object.fromEntries(names.map((name) => [name, `\${${name}:-}`]));
  const { json } = composeConfig({ ...call, override: JSON.stringify({ [LOOKUP_KEY]: lookups }) });
  return JSON.parse(json)[LOOKUP_KEY];
}

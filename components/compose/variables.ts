import { type ComposeCall, ComposeError, composeConfig } from "./command.ts";
import type { ComposeModel } from "./model.ts";

// Compose takes a variable that is not set for an empty string, and only warns. An empty password
// or path must not reach a container.

const UNSET = /^The "(\w+)" variable is not set/;
const MARK = "dockernet-unset-";

export const isAboutUnsetVariable = (warning: string): boolean => UNSET.test(warning);

/** A problem for each place that uses a variable which Compose has reported as not set. */
export function unsetVariables(call: ComposeCall, warnings: readonly string[]): string[] {
  const names = warnings.flatMap((warning) => UNSET.exec(warning)?.[1] ?? []);
  return names.flatMap((name) =>
    placesOf(name, call).map(
      (place) =>
        `${place}: the variable ${name} is not set. Set ${name} in .env or in your shell, or give it a default: \${${name}:-VALUE}`,
    ),
  );
}

/**
 * Reads the project again with a marker as the variable's value. A service of an inactive profile
 * is no place.
 */
function placesOf(name: string, call: ComposeCall): string[] {
  try {
    const { json } = composeConfig({ ...call, variables: { [name]: MARK } });
    return [...new Set(markedPaths(JSON.parse(json), []))];
  } catch (error) {
    // The marker is no valid value for a key such as a port.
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
 * The values of the variables that secrets and configs name. Compose looks them up, because they
 * may be in an env file.
 */
export function variablesOfFiles(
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

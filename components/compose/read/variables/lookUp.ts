import { abridged } from "../../../internal/util/lists.ts";
import type { ComposeModel } from "../../model/types.ts";
import { type ComposeCall, composeConfig, composeConfigOrUndefined } from "../command.ts";
import { pathsContaining } from "../searchModel.ts";

// Compose replaces an unset variable with an empty string, and only warns. By default dockernet
// refuses unset variables, so that an empty password or path cannot reach a container.

const UNSET = /^The "(\w+)" variable is not set/;
const markOf = (name: string): string => `dockernet-unset-${name}-`;

export const isAboutUnsetVariable = (warning: string): boolean => UNSET.test(warning);

export const unsetVariablesIn = (warnings: readonly string[]): string[] =>
  warnings.flatMap((warning) => UNSET.exec(warning)?.[1] ?? []).sort();

export const unsetVariableWarnings = (names: readonly string[]): string[] =>
  names.length === 0
    ? []
    : [`these variables are not set, and count as empty: ${names.join(", ")}`];

/**
 * Returns a problem for each unset variable, with the keys that use the variable. Finds the keys by
 * reading the project again with markers as values. Services of inactive profiles are not in
 * Compose's output, so their variables are not reported.
 */
export function unsetVariableProblems(call: ComposeCall, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const marks = Object.fromEntries(names.map((name) => [name, markOf(name)]));
  const variables = { ...call.variables, ...marks };
  // Compose rejects a marker in a typed key, such as a port. The keys cannot be identified then.
  const marked = composeConfigOrUndefined({ ...call, variables }, JSON.parse);
  const problems = names.flatMap((name) => {
    const places = marked ? pathsContaining(marked, markOf(name)) : ["the Compose file"];
    return places.length === 0 ? [] : `${abridged(places, 3)}: the variable ${name} is not set`;
  });
  if (problems.length === 0) return [];
  const advice =
    `Set each variable in variables, in .env or in your shell, or give it a default: \${NAME:-VALUE}. ` +
    "To use empty values, as Compose does, set allowUnsetVariables to true";
  return [...problems, advice];
}

const LOOKUP_KEY = "x-dockernet-variables";

/** Returns the values of the environment variables that secrets and configs refer to. */
export function secretAndConfigVariables(
  call: ComposeCall,
  { secrets = {}, configs = {} }: ComposeModel,
): Record<string, string> {
  const sources = [...Object.values(secrets), ...Object.values(configs)];
  const names = sources.flatMap(({ environment }) => environment ?? []);
  return lookUpVariables(call, names);
}

/** Compose does the lookup, because a variable may be defined in an env file. */
export function lookUpVariables(
  call: ComposeCall,
  wanted: readonly string[],
): Record<string, string> {
  const names = wanted.filter((name) => /^[A-Za-z_]\w*$/.test(name));
  if (names.length === 0) return {};
  const lookups = Object.fromEntries(names.map((name) => [name, `\${${name}:-}`]));
  const { json } = composeConfig({ ...call, override: JSON.stringify({ [LOOKUP_KEY]: lookups }) });
  return JSON.parse(json)[LOOKUP_KEY];
}

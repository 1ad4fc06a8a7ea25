import type { Config } from "./resolved.ts";
import { writtenSettings } from "./written.ts";

/**
 * Returns the names of the secrets in `app.variables`. Pulumi does not tell a program which values
 * of a map are secret, so a value counts as secret unless the settings file has the value in clear.
 */
export function secretVariablesOf({ secret, identity, settings }: Config): string[] {
  if (!secret) return [];
  const written = writtenSettings(identity.stack);
  const isInClear = (name: string, value: string): boolean =>
    [`${identity.project}:app`, "app"].some(
      (key) => `${written.getIn(["config", key, "variables", name]) ?? ""}` === value,
    );
  return Object.entries(settings.app.variables)
    .filter(([name, value]) => value !== "" && !isInClear(name, value))
    .map(([name]) => name);
}

import assert from "node:assert/strict";
import { parse } from "yaml";

type Settings = Record<string, unknown>;

/**
 * Follows a fix that names settings as `dockernet:KEY: VALUE`. Returns the settings of each update
 * that the fix asks for; `then` begins the next update.
 */
export function settingsAfter(fix: string, settings: Settings): Settings[] {
  let current = settings;
  return fix.split(/; then /).map((step) => {
    const changes = [...step.matchAll(/dockernet:([\w.]+): (\[.*?\]|[\w-]+)/g)];
    assert.ok(changes.length > 0, `no setting in: ${step}`);
    current = structuredClone(current);
    for (const [, path = "", value = ""] of changes) {
      const [key = "", field] = path.split(".");
      current[key] =
        field === undefined ? parse(value) : { ...(current[key] as object), [field]: parse(value) };
    }
    return current;
  });
}

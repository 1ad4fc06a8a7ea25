import assert from "node:assert/strict";
import { parse } from "yaml";

type Settings = Record<string, unknown>;

/**
 * Applies the fix of a finding to `settings`, and returns the resulting settings for each update
 * that the fix asks for. The fix names settings as `dockernet:KEY: VALUE`, and separates two
 * updates with `; then `.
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

import * as z from "zod";
import { Settings } from "../stacks/settings/schema.ts";

type Schema = z.core.JSONSchema.JSONSchema;

/**
 * The settings with their meanings, from their schema; those with the same meaning in several labs
 * share a row.
 */
export function settingsPage(): string {
  const { properties } = z.toJSONSchema(Settings, { io: "input", unrepresentable: "any" });
  const names = new Map<string, string[]>();
  for (const [name, meaning] of settingsIn(properties))
    names.set(meaning, [...(names.get(meaning) ?? []), name]);
  return `# All settings

Each begins with \`dockernet:\` ([how to set it](../guides/environments.md)). Subnets and ports without a default are derived from the names of
project and stack.

| setting | meaning |
|---|---|
${[...names].map(([meaning, each]) => `| ${each.map((name) => `\`${name}\``).join(", ")} | ${meaning} |`).join("\n")}
`;
}

/** The paths and meanings of everything that has a description. */
const settingsIn = (
  properties: Schema["properties"] = {},
  prefix = "",
): (readonly [string, string])[] =>
  Object.entries(properties).flatMap(([key, schema]) => {
    if (typeof schema === "boolean") return [];
    const path = `${prefix}${key}`;
    const items = schema.items as Schema | undefined;
    return [
      ...(schema.description === undefined ? [] : [[path, meaningOf(schema)] as const]),
      ...settingsIn(schema.properties, `${path}.`),
      ...settingsIn(items?.properties, `${path}[].`),
    ];
  });

function meaningOf({
  description,
  enum: values = [],
  minimum,
  maximum,
  default: byDefault = "",
}: Schema): string {
  const range = minimum === undefined || maximum === 65_535 ? [] : [`${minimum} to ${maximum}`];
  const choice = values.length === 0 ? range : [values.map((value) => `\`${value}\``).join(" or ")];
  const value = Array.isArray(byDefault)
    ? byDefault.join(", ")
    : JSON.stringify(byDefault).replace(/^"|"$|^{}$/g, "");
  return [description, ...choice, ...(value === "" ? [] : [`Default: \`${value}\``])]
    .map((each) => `${each}.`)
    .join(" ");
}

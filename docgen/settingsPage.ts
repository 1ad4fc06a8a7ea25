import * as z from "zod";
import { Settings } from "../stacks/settings/schema.ts";

type Schema = z.core.JSONSchema.JSONSchema;

/**
 * Returns the text of docs/reference/settings.md, generated from the settings schema. Settings that
 * have the same description in several labs share one table row.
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

/** Returns the path and the description of every documented setting, including nested settings. */
const settingsIn = (
  properties: Schema["properties"] = {},
  prefix = "",
): (readonly [string, string])[] =>
  Object.entries(properties).flatMap(([key, schema]) => {
    if (typeof schema === "boolean") return [];
    const path = `${prefix}${key}`;
    const items = schema.items as Schema | undefined;
    const settings: (readonly [string, string])[] = [];
    if (schema.description !== undefined) settings.push([path, meaningOf(schema)]);
    settings.push(...settingsIn(schema.properties, `${path}.`));
    settings.push(...settingsIn(items?.properties, `${path}[].`));
    return settings;
  });

function meaningOf({
  description,
  enum: values = [],
  minimum,
  maximum,
  default: byDefault = "",
}: Schema): string {
  const sentences = [description];
  if (values.length > 0) sentences.push(values.map((value) => `\`${value}\``).join(" or "));
  else if (minimum !== undefined && maximum !== 65_535) sentences.push(`${minimum} to ${maximum}`);
  const defaultText = Array.isArray(byDefault)
    ? byDefault.join(", ")
    : JSON.stringify(byDefault).replace(/^"|"$|^{}$/g, "");
  if (defaultText !== "") sentences.push(`Default: \`${defaultText}\``);
  return sentences.map((sentence) => `${sentence}.`).join(" ");
}

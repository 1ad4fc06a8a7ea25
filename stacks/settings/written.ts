import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Document, isAlias, isPair, isScalar, parseDocument, visit } from "yaml";
import { PROJECT } from "../../toolchain/environment.ts";

// The settings file as the user wrote it. Pulumi passes on only the values that it has parsed.

/** Returns an empty document for a stack without a settings file. */
export function writtenSettings(stack: string): Document {
  const file = join(PROJECT, "stacks", `Pulumi.${stack}.yaml`);
  return parseDocument(existsSync(file) ? readFileSync(file, "utf8") : "");
}

/** Matches timestamps, octal numbers such as `010`, and numbers that JSON cannot represent. */
const CHANGED = /^(\d{4}-\d\d?-\d\d?([Tt ][\d:.]+(Z|[-+][\d:]+)?)?|[-+]?(0\d+|\.(inf|nan)))$/i;

const NUMBER = /^[-+]?(0x[\da-f]+|0o[0-7]+|0b[01]+|(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?)$/i;

/** True if Pulumi reads a number, which includes formats that YAML 1.2 lacks, such as `1_000`. */
const isNumber = (source: string): boolean =>
  !source.startsWith("_") && NUMBER.test(source.replaceAll("_", ""));

/** True if the text is a number or a boolean that has another spelling, as `8.0` has `8`. */
function isRespelled(source: string): boolean {
  if (/^(True|TRUE|False|FALSE)$/.test(source)) return true;
  return isNumber(source) && String(Number(source)) !== source;
}

/** Matches the path of a variable, whose value is a text even if the value looks like a number. */
const VARIABLE = /^([^.]*:)?(app\.variables|swarm\.environment)\./;

export interface ChangedValue {
  /** The YAML node that has the value or its alias. */
  readonly node: unknown;
  readonly problem: string;
}

/** Returns the unquoted values that would not arrive as the user wrote them. */
export function changedValues(document: Document): ChangedValue[] {
  const changed: ChangedValue[] = [];
  // `Alias.resolve` would search the whole document for each alias.
  const anchors = new Map<string, unknown>();
  visit(document, {
    Node: (_, node, ancestors) => {
      if (node.anchor) anchors.set(node.anchor, node);
      const value = isAlias(node) ? anchors.get(node.source) : node;
      if (!isScalar(value) || value.type !== "PLAIN" || value.tag?.endsWith(":str")) return;
      const { source = "", tag } = value;
      const keys = ancestors.filter(isPair).map(({ key }) => String(key));
      const setting = keys.slice(1).join(".");
      const fact = `${setting}: YAML reads ${source} as another value`;
      const isOnlyPulumisNumber = isNumber(source) && typeof value.value === "string";
      if (VARIABLE.test(setting)) {
        if (CHANGED.test(source) || isRespelled(source))
          changed.push({ node, problem: `${fact}. Put the value in quotes: "${source}"` });
      } else if (tag === undefined && (CHANGED.test(source) || isOnlyPulumisNumber)) {
        const advice = "Put the value in quotes, or write a decimal number without leading zeros";
        changed.push({ node, problem: `${fact}. ${advice}` });
      }
    },
  });
  return changed;
}

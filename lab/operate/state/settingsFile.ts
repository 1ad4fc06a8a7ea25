import { lstatSync, readlinkSync, statSync } from "node:fs";
import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";
import {
  isMap,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Pair,
  parseDocument,
  visit,
  type YAMLMap,
} from "yaml";
import { readUserFile } from "../../../stacks/settings/userFile.ts";
import { changedValues } from "../../../stacks/settings/written.ts";
import { PROJECT_NAME } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";
import { settingsOf } from "./environments.ts";

/** Top-level keys that Pulumi reads in a settings file (ProjectStack in pulumi's sdk/go). */
const TOP_KEYS = ["config", "environment", "secretsprovider", "encryptedkey", "encryptionsalt"];
/**
 * The namespaces besides `dockernet:` that a config key may have: Pulumi's own, and those of the
 * providers.
 */
const NAMESPACES = ["pulumi", "docker", "command"];

/** The size limit of a settings file, in KiB. A larger file could take over a second to parse. */
const MOST_KIB = 128;

/** A parsed settings file (stacks/Pulumi.NAME.yaml), with its values and any problems found. */
export interface SettingsFile {
  /**
   * The settings as Pulumi passes them to the program, with lists and maps as JSON. Each secret is
   * replaced by {@link SECRET}.
   */
  readonly values: Readonly<Record<string, string>>;
  /**
   * The file's `encryptionsalt`, from which Pulumi and the passphrase derive the key for secrets.
   */
  readonly salt?: string;
  /** The errors in the file, each with file name and line. If empty, Pulumi can read the file. */
  readonly problems: readonly string[];
}

/** Reads the settings file of an environment. Returns undefined if the file does not exist. */
export function readSettingsFile(environment: string): SettingsFile | undefined {
  const path = settingsOf(environment);
  const name = `stacks/Pulumi.${environment}.yaml`;
  try {
    if (!lstatSync(path, { throwIfNoEntry: false })) return undefined;
    if (!statSync(path, { throwIfNoEntry: false })) {
      return refused(
        `${name} is a link to ${readlinkSync(path)}, which does not exist; ` +
          "restore that file, or remove the link",
      );
    }
    return parseSettingsFile(name, readUserFile(path, MOST_KIB));
  } catch (error) {
    return refused(`${name} cannot be read: ${(error as Error).message}`);
  }
}

const refused = (...problems: readonly string[]): SettingsFile => ({ values: {}, problems });

/**
 * Throws if Pulumi could not read the environment's settings file. The error names the faulty line.
 */
export function refuseBrokenSettings(environment: string): void {
  const { problems = [] } = readSettingsFile(environment) ?? {};
  if (problems.length > 0) throw new LabError(problems.join("\n"));
}

/** Parses a settings file. A file that is empty or has only comments is valid, and sets nothing. */
export function parseSettingsFile(name: string, bytes: Uint8Array): SettingsFile {
  const text = decode(bytes);
  const badCharacter = UNREADABLE.exec(text);
  if (badCharacter) {
    const line = text.slice(0, badCharacter.index).split("\n").length;
    return refused(`${name}:${line}: a character that Pulumi cannot read; save the file as UTF-8`);
  }
  const lines = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: lines,
    prettyErrors: false,
    uniqueKeys: false,
    merge: true,
  });
  // The YAML parser reports an unclosed quote or bracket after the end of the text. Report such an
  // error on the last line instead.
  const last = Math.max(0, text.trimEnd().length - 1);
  const place = (offset: number) => `${name}:${lines.linePos(Math.min(offset, last)).line}`;
  const at = (node: unknown) => place((node as { range?: [number] } | null)?.range?.[0] ?? 0);
  const [broken] = [...document.errors, ...document.warnings];
  if (broken)
    return refused(`${place(broken.pos[0])}: ${syntaxProblem(broken.code, broken.message)}`);

  const problems: string[] = [];
  visit(document, {
    Map: (_, map, path) => {
      problems.push(
        ...duplicateKeyProblems(map, at),
        ...map.items.filter(isNameless).map(({ key }) => `${at(key ?? map)}: expected a name`),
      );
      if (map.items.map(({ key }) => nameOf(key)).join() !== "secure") return;
      const keys = path.filter(isPair).map((pair) => nameOf(pair.key));
      if (!mayBeSecret(keys)) problems.push(`${at(map)}: ${keys.slice(1).join(".")} ${NO_SECRET}`);
    },
  });
  for (const { node, problem } of changedValues(document)) problems.push(`${at(node)}: ${problem}`);
  const top = document.contents;
  if (top !== null && !isEmpty(top) && !isMap(top)) {
    return refused(`${at(top)}: ${mapProblem("a map with the key config", top)}`);
  }
  const config = isMap(top) ? top.get("config", true) : undefined;
  for (const { key } of isMap(top) ? top.items : []) {
    if (!TOP_KEYS.includes(nameOf(key))) problems.push(`${at(key)}: ${topProblem(nameOf(key))}`);
  }
  if (config !== undefined && !isEmpty(config) && !isMap(config)) {
    problems.push(`${at(config)}: ${mapProblem("a map of settings below config", config)}`);
  }
  for (const { key } of isMap(config) ? config.items : []) {
    const [namespace = "", rest] = nameOf(key).split(":", 2);
    if (rest !== undefined && ![PROJECT_NAME, ...NAMESPACES].includes(namespace)) {
      problems.push(`${at(key)}: ${namespaceProblem(nameOf(key))}`);
    }
  }
  if (problems.length > 0) return refused(...problems);
  const salt = isMap(top) ? top.get("encryptionsalt") : undefined;
  try {
    const values = isMap(config) ? valuesOf(config.toJS(document)) : {};
    return { values, ...(typeof salt === "string" && { salt }), problems };
  } catch (error) {
    return refused(`${at(config)}: ${syntaxProblem("", (error as Error).message)}`);
  }
}

/**
 * Matches a character that Pulumi's YAML library rejects, including U+FFFD, which the decoder
 * substitutes for invalid bytes.
 */
const UNREADABLE = /[^\t\n\x20-\x7e\x85\xa0-\ud7ff\ue000-\ufffc\u{10000}-\u{10ffff}]/u;

/**
 * Decodes a file as Pulumi's YAML library does: as UTF-16 if it has that byte-order mark, and
 * otherwise as UTF-8.
 */
const decode = (bytes: Uint8Array): string => legacyHookDecode(bytes).replace(/\r\n?/g, "\n");

/**
 * Strips the project's namespace from a config key, and returns the setting's name. Pulumi treats a
 * key without a namespace as the project's. Returns undefined for a key in another namespace.
 */
export const settingName = (key: string): string | undefined =>
  key.includes(":") ? new RegExp(`^${PROJECT_NAME}:(?:config:)?(.*)$`).exec(key)?.[1] : key;

/** The placeholder for the value of a secret setting, which only Pulumi can decrypt. */
export const SECRET = "[secret]";

function valuesOf(config: Readonly<Record<string, unknown>>): Record<string, string> {
  const text = (value: unknown) =>
    typeof value === "string"
      ? value
      : JSON.stringify(value, (_, each) => (isSecret(each) ? SECRET : each));
  const values: [name: string, value: string][] = [];
  for (const [key, value] of Object.entries(config)) {
    const name = settingName(key);
    if (name !== undefined) values.push([name, text(value ?? "")]);
  }
  return Object.fromEntries(values);
}

const isSecret = (value: unknown): boolean =>
  typeof value === "object" && value !== null && Object.keys(value).join() === "secure";

/**
 * True if the setting at this path of YAML keys may be a secret. Most settings may not, because
 * their values end up in the stack outputs.
 */
const mayBeSecret = ([, key = "", ...rest]: readonly string[]): boolean => {
  const name = settingName(key);
  const isVariable =
    ["swarm.environment", "app.variables"].includes(`${name}.${rest[0]}`) && rest.length === 2;
  return name === undefined || isVariable || ["archive.url", "engine.url"].includes(rest.join("."));
};
const NO_SECRET =
  "cannot be a secret, only the url of an archive or a variable in " +
  "swarm.environment or app.variables can; set it without --secret";

const isNameless = ({ key }: Pair): boolean => !isScalar(key) || isEmpty(key);
const nameOf = (key: unknown): string => String(isScalar(key) ? key.value : key);
const isEmpty = (node: unknown): boolean => isScalar(node) && node.value === null;

/**
 * Returns a problem for each duplicate key in a YAML map. `name` and `dockernet:name` count as the
 * same key.
 */
function duplicateKeyProblems(map: YAMLMap, at: (node: unknown) => string): string[] {
  const seen = new Map<string, Pair["key"]>();
  const problems: string[] = [];
  for (const { key } of map.items) {
    const name = settingName(nameOf(key)) ?? nameOf(key);
    const earlierKey = seen.get(name);
    seen.set(name, key);
    if (earlierKey === undefined) continue;
    const earlierLine = at(earlierKey).replace(/.*:/, "");
    problems.push(`${at(key)}: ${doubleProblem(nameOf(key), earlierLine)}`);
  }
  return problems;
}

const doubleProblem = (key: string, line: string) =>
  `the key ${key} is already set on line ${line}`;
const topProblem = (key: string) => `${key} does nothing here; settings are indented below config:`;
const namespaceProblem = (key: string) =>
  `${key}: no such setting; this project's settings begin with ${PROJECT_NAME}:`;

function mapProblem(expected: string, node: unknown): string {
  if (isSeq(node)) return `expected ${expected}, got a list`;
  const value = isScalar(node) ? node.value : node;
  return `expected ${expected}, got ${JSON.stringify(value)}`;
}

function syntaxProblem(code: string, message: string): string {
  if (code === "TAB_AS_INDENT") return "a tab; YAML is indented by spaces";
  if (code === "MULTIPLE_DOCS") return "a second document begins; a settings file has one";
  return `this is not YAML: ${message.split("\n")[0]}`;
}

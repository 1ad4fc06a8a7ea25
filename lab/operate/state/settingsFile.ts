import { lstatSync, readlinkSync, statSync } from "node:fs";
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
import { PROJECT_NAME } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";
import { settingsOf } from "./environments.ts";

/** Top-level keys that Pulumi reads in a settings file (ProjectStack in pulumi's sdk/go). */
const TOP_KEYS = ["config", "environment", "secretsprovider", "encryptedkey", "encryptionsalt"];
/** Namespaces other than this project's: settings of Pulumi and of the providers. */
const NAMESPACES = ["pulumi", "docker", "command"];

/** Largest settings file that is parsed within a second. */
const MOST_KIB = 128;

/**
 * A parsed settings file: values as Pulumi passes them, with lists and maps in JSON, and what is
 * wrong with the file.
 */
export interface SettingsFile {
  /** Secrets are replaced by {@link SECRET}. */
  readonly values: Readonly<Record<string, string>>;
  /** What Pulumi derives the key of encrypted values from, with the passphrase. */
  readonly salt?: string;
  /** Each with file and line; if there are none, Pulumi can read the file. */
  readonly problems: readonly string[];
}

/** Reads the settings file of an environment; undefined if there is none. */
export function readSettingsFile(environment: string): SettingsFile | undefined {
  const path = settingsOf(environment);
  const name = `stacks/Pulumi.${environment}.yaml`;
  try {
    if (!lstatSync(path, { throwIfNoEntry: false })) return undefined;
    if (!statSync(path, { throwIfNoEntry: false })) {
      return refused(
        `${name} is a link to ${readlinkSync(path)}, which does not exist; restore that file, or remove the link`,
      );
    }
    return parseSettingsFile(name, readUserFile(path, MOST_KIB));
  } catch (error) {
    return refused(`${name} cannot be read: ${(error as Error).message}`);
  }
}

const refused = (...problems: readonly string[]): SettingsFile => ({ values: {}, problems });

/** Refuses a settings file that Pulumi cannot read, with an error that names the line. */
export function refuseBrokenSettings(environment: string): void {
  const { problems = [] } = readSettingsFile(environment) ?? {};
  if (problems.length > 0) throw new LabError(problems.join("\n"));
}

/** Parses a settings file. Without settings, or with comments only, all defaults apply. */
export function parseSettingsFile(name: string, bytes: Uint8Array): SettingsFile {
  const text = decode(bytes);
  const strange = UNREADABLE.exec(text);
  if (strange) {
    const line = text.slice(0, strange.index).split("\n").length;
    return refused(`${name}:${line}: a character that Pulumi cannot read; save the file as UTF-8`);
  }
  const lines = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: lines,
    prettyErrors: false,
    uniqueKeys: false,
    merge: true,
  });
  // Something unterminated is reported in the last line, not after it.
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
        ...twice(map, at),
        ...map.items.filter(isNameless).map(({ key }) => `${at(key ?? map)}: expected a name`),
      );
      if (map.items.map(({ key }) => nameOf(key)).join() !== "secure") return;
      const keys = path.flatMap((each) => (isPair(each) ? [nameOf(each.key)] : []));
      if (!mayBeSecret(keys)) problems.push(`${at(map)}: ${keys.slice(1).join(".")} ${NO_SECRET}`);
    },
    Scalar: (_, scalar) => {
      const { type, tag, source = "" } = scalar;
      if (type === "PLAIN" && tag === undefined && CHANGED.test(source))
        problems.push(`${at(scalar)}: ${changedProblem(source)}`);
    },
  });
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

/** Characters that Pulumi's YAML library refuses; U+FFFD stands for what cannot be decoded. */
const UNREADABLE = /[^\t\n\x20-\x7e\x85\xa0-\ud7ff\ue000-\ufffc\u{10000}-\u{10ffff}]/u;

/** Decodes a file as that library does: UTF-8, or UTF-16 with a byte-order mark. */
function decode(bytes: Uint8Array): string {
  const mark = Buffer.from(bytes.subarray(0, 2)).toString("hex");
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[mark] ?? "utf-8";
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
}

/**
 * Unquoted values that Pulumi turns into others: points in time, and numbers that YAML 1.2 no
 * longer has.
 */
const CHANGED =
  /^(\d{4}-\d\d?-\d\d?([Tt ][\d:.]+(Z|[-+][\d:]+)?)?|[-+]?(0b[01]+|0[\d_]+|\d[\d_]*_[\d_.]*|\.(inf|nan)))$/i;

/**
 * Returns the name of a setting of this project; a key without a namespace is one for Pulumi.
 * Undefined for other keys.
 */
export const settingName = (key: string): string | undefined =>
  key.includes(":") ? new RegExp(`^${PROJECT_NAME}:(?:config:)?(.*)$`).exec(key)?.[1] : key;

/** Stands for a secret, which only Pulumi can decrypt. */
export const SECRET = "[secret]";

function valuesOf(config: Readonly<Record<string, unknown>>): Record<string, string> {
  const text = (value: unknown) =>
    typeof value === "string"
      ? value
      : JSON.stringify(value, (_, each) => (isSecret(each) ? SECRET : each));
  return Object.fromEntries(
    Object.entries(config).flatMap(([key, value]) => {
      const name = settingName(key);
      return name === undefined ? [] : [[name, text(value ?? "")]];
    }),
  );
}

const isSecret = (value: unknown): boolean =>
  typeof value === "object" && value !== null && Object.keys(value).join() === "secure";

/**
 * Whether Pulumi may have encrypted what is at these keys: settings that reach outputs cannot be
 * secret.
 */
const mayBeSecret = ([, key = "", ...rest]: readonly string[]): boolean => {
  const name = settingName(key);
  const isVariable = name === "swarm" && rest[0] === "environment" && rest.length === 2;
  return name === undefined || isVariable || ["archive.url", "engine.url"].includes(rest.join("."));
};
const NO_SECRET =
  "cannot be a secret, only the url of an archive or a variable in swarm.environment can; set it without --secret";

const isNameless = ({ key }: Pair): boolean => !isScalar(key) || isEmpty(key);
const nameOf = (key: unknown): string => String(isScalar(key) ? key.value : key);
const isEmpty = (node: unknown): boolean => isScalar(node) && node.value === null;

/**
 * Returns the problems of duplicate keys in a map, also with and without this project's namespace.
 */
function twice(map: YAMLMap, at: (node: unknown) => string): string[] {
  const first = new Map<string, Pair["key"]>();
  return map.items.flatMap(({ key }) => {
    const name = settingName(nameOf(key)) ?? nameOf(key);
    const before = first.get(name);
    first.set(name, key);
    return before === undefined
      ? []
      : [`${at(key)}: ${doubleProblem(nameOf(key), at(before).replace(/.*:/, ""))}`];
  });
}

const doubleProblem = (key: string, line: string) =>
  `the key ${key} is already set on line ${line}`;
const topProblem = (key: string) => `${key} does nothing here; settings are indented below config:`;
const namespaceProblem = (key: string) =>
  `${key}: no such setting; this project's settings begin with ${PROJECT_NAME}:`;

const changedProblem = (value: string) =>
  `Pulumi reads ${value} as another value; put it in quotes, or write a decimal number without leading zeros`;

const mapProblem = (expected: string, node: unknown) =>
  `expected ${expected}, got ${isSeq(node) ? "a list" : JSON.stringify(isScalar(node) ? node.value : node)}`;

function syntaxProblem(code: string, message: string): string {
  if (code === "TAB_AS_INDENT") return "a tab; YAML is indented by spaces";
  if (code === "MULTIPLE_DOCS") return "a second document begins; a settings file has one";
  return `this is not YAML: ${message.split("\n")[0]}`;
}

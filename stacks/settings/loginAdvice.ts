import { existsSync } from "node:fs";
import type { HostSettings } from "../values/fields.ts";
import { keyFileProblem } from "./keyFile.ts";
import { expandHomePath, pathOf, readSshConfig, sshDefaults } from "./sshConfig.ts";
import { readUserFile } from "./userFile.ts";
import { isInAgent } from "./userKey.ts";

// dockernet reads an SSH configuration only if the setting `sshConfig` names the file, and reads
// only the entry for the host's `name`. So the user's `ssh` command may log in to a host where
// dockernet fails. After a failed login, this file works out which settings the user needs to add.

const USER_CONFIG = "~/.ssh/config";

const KEYWORDS = [
  "HostName",
  "Port",
  "User",
  "IdentityFile",
  "ProxyJump",
  "ProxyCommand",
  "HostKeyAlias",
  "UserKnownHostsFile",
] as const;
type Keyword = (typeof KEYWORDS)[number];
type Values = Partial<Record<Keyword, string>>;

/** The step at which an SSH login failed. */
export type LoginStep = "hostKeyLookup" | "connection" | "authentication";

/**
 * For each step of an SSH login, the ssh_config keywords that can explain a failure of that step if
 * the user's SSH configuration sets them and dockernet did not apply them.
 */
const CAUSES: Readonly<Record<LoginStep, readonly Keyword[]>> = {
  hostKeyLookup: ["HostName", "Port", "HostKeyAlias", "UserKnownHostsFile"],
  connection: ["HostName", "Port", "ProxyJump", "ProxyCommand"],
  authentication: ["User", "IdentityFile"],
};

/**
 * Maps each ssh_config keyword to the equivalent dockernet setting, for keywords that have an
 * equivalent.
 */
const HOST_SETTINGS = { Port: "port", User: "user", IdentityFile: "keyFile" } as const;
const JUMP_SETTINGS = { HostName: "address", ...HOST_SETTINGS } as const;

export interface LoginAdvice {
  /**
   * Describes the values that the user's SSH configuration has and that dockernet's settings lack.
   */
  readonly cause: string;
  readonly fix: string;
}

/**
 * The ssh_config values that apply to `ssh HOST`, excluding values that equal ssh's built-in
 * defaults.
 */
interface Entry {
  readonly host: string;
  readonly values: Values;
}

/**
 * Returns advice for a host whose SSH login failed, or undefined if the user's SSH configuration
 * does not explain the failure.
 */
export function hostLoginAdvice(settings: HostSettings, step: LoginStep): LoginAdvice | undefined {
  const { name, sshAddress: address = settings.address, sshConfig } = settings;
  const file = sshConfig ?? USER_CONFIG;
  const entries = readEntries(file, [name, address]);
  const entry = entryWithMostValues(entries);
  if (!entry) return undefined;
  const underName = entries[0]?.values ?? {};

  const applied = keywordsSetIn(settings);
  if (sshConfig !== undefined) applied.push(...keywordsOf(underName));
  if (settings.jump) applied.push("ProxyJump", "ProxyCommand");
  if (settings.hostKey !== undefined) applied.push("HostKeyAlias", "UserKnownHostsFile");
  if (settings.sshAddress !== undefined || entry.values.HostName === address)
    applied.push("HostName");
  const missing = without(entry.values, applied);

  if (!CAUSES[step].some((keyword) => keyword in missing)) return undefined;

  // If authentication failed, the connection itself worked, so suggest only the user and the key.
  const needed = step === "authentication" ? only(missing, CAUSES.authentication) : missing;
  const cause = unusedEntry(file, entry.host, needed);
  const where = `for ${name} in dockernet:hosts`;
  if (needed.ProxyCommand !== undefined) {
    return { cause, fix: `set jump ${where}: Pulumi can use a jump host, but no ProxyCommand` };
  }

  const user = needed.User;
  const sudo = user !== undefined && user !== "root" && !settings.sudo ? ["sudo: true"] : [];
  const hasSettings = keywordsOf(needed).every((keyword) => keyword in HOST_SETTINGS);
  if (step === "authentication" || hasSettings) {
    return {
      cause,
      fix: `set {${[...asSettings(needed, HOST_SETTINGS), ...sudo].join(", ")}} ${where}`,
    };
  }

  const steps: string[] = [];
  const lines = asLines(without(needed, keywordsOf(underName)));
  if (lines.length > 0)
    steps.push(`add the entry "Host ${name}" to ${file}, with ${lines.join(", ")}`);
  const added = sshConfig === undefined ? [`sshConfig: ${USER_CONFIG}`, ...sudo] : sudo;
  if (added.length > 0) steps.push(`set {${added.join(", ")}} ${where}`);
  return { cause, fix: steps.join("; then ") };
}

/**
 * Returns advice for a failed SSH login to a jump host that is configured with `jump.address`. A
 * jump host that comes from a `ProxyJump` in `sshConfig` needs no advice, because dockernet already
 * uses that jump host's ssh_config entry.
 */
export function jumpLoginAdvice(
  { name, jump, sshConfig }: HostSettings,
  step: LoginStep,
): LoginAdvice | undefined {
  if (jump?.address === undefined) return undefined;
  const file = sshConfig ?? USER_CONFIG;
  const entry = entryWithMostValues(readEntries(file, [jump.address]));
  if (!entry) return undefined;

  const applied = keywordsSetIn(jump);
  if (step === "authentication") applied.push("HostName", "Port");
  if (entry.values.HostName === jump.address) applied.push("HostName");
  const needed = only(without(entry.values, applied), keywordsOf(JUMP_SETTINGS));
  if (!CAUSES[step].some((keyword) => keyword in needed)) return undefined;
  return {
    cause: unusedEntry(file, entry.host, needed),
    fix: `set {${asSettings(needed, JUMP_SETTINGS).join(", ")}} in the jump of ${name} in dockernet:hosts`,
  };
}

const unusedEntry = (file: string, host: string, values: Values): string =>
  `${file} has ${asLines(values).join(", ")} for ${host}, which these settings do not use`;

/**
 * Reads the ssh_config entries of the given hosts, in the given order, followed by the entries of
 * aliases whose HostName is one of the given hosts.
 */
function readEntries(file: string, hosts: readonly string[]): Entry[] {
  const path = expandHomePath(file);
  try {
    const aliases = aliasesOf(hosts, readUserFile(path).toString());
    return [...new Set([...hosts, ...aliases])].map((host) => readEntry(path, host));
  } catch {
    // Ignore a missing or invalid SSH configuration, so that this error does not hide the failed
    // login that the caller is reporting.
    return [];
  }
}

function aliasesOf(hosts: readonly string[], text: string): string[] {
  const blocks = text.split(/^(?=[ \t]*(?:Host|Match)[ \t=])/im);
  return blocks.flatMap((block) => {
    const [, patterns = ""] = /^[ \t]*Host[ \t=]+(.*)/i.exec(block) ?? [];
    const [, hostName = ""] = /^[ \t]*HostName[ \t=]+"?([^\s"]+)/im.exec(block) ?? [];
    const alias = patterns.split(/\s+/).find((pattern) => /^\w[\w.-]*$/.test(pattern));
    return alias !== undefined && hosts.includes(hostName) ? [alias] : [];
  });
}

function readEntry(path: string, host: string): Entry {
  const config = readSshConfig(path, host);
  const defaults = sshDefaults(host);
  const values: Values = {};
  for (const keyword of KEYWORDS) {
    const found = config[keyword.toLowerCase()] ?? [];
    if (found.join() === (defaults[keyword.toLowerCase()] ?? []).join()) continue;
    const value =
      keyword === "IdentityFile"
        ? unloadedKey(found.map((file) => pathOf(config, file)))
        : found[0];
    if (value !== undefined) values[keyword] = value;
  }
  return { host, values };
}

/**
 * Returns the first key file that would work as the setting `keyFile`. Returns undefined if the SSH
 * agent already holds that key: dockernet then uses the key already, and `keyFile` would needlessly
 * store the key in the Pulumi state.
 */
function unloadedKey(files: readonly string[]): string | undefined {
  const file = files.find((each) => existsSync(each) && keyFileProblem(each) === undefined);
  return file === undefined || isInAgent(file) ? undefined : file;
}

/**
 * Returns the ssh_config entry that sets the most keywords. `Host *` gives values to every host
 * name, so the entry with the most values is the entry that the user wrote for the host in
 * question.
 */
const entryWithMostValues = (entries: readonly Entry[]): Entry | undefined =>
  entries.toSorted((a, b) => keywordsOf(b.values).length - keywordsOf(a.values).length)[0];

const keywordsOf = (values: Values): Keyword[] => KEYWORDS.filter((keyword) => keyword in values);

/** Returns the ssh_config keywords that the given dockernet settings override. */
function keywordsSetIn(settings: Pick<HostSettings, "port" | "user" | "keyFile">): Keyword[] {
  const overridden = Object.entries(HOST_SETTINGS).filter(
    ([, setting]) => settings[setting] !== undefined,
  );
  return keywordsOf(Object.fromEntries(overridden));
}

const only = (values: Values, keywords: readonly Keyword[]): Values =>
  Object.fromEntries(
    Object.entries(values).filter(([keyword]) => keywords.includes(keyword as Keyword)),
  );

function without(values: Values, keywords: readonly Keyword[]): Values {
  const others = KEYWORDS.filter((keyword) => !keywords.includes(keyword));
  return only(values, others);
}

const asLines = (values: Values): string[] =>
  keywordsOf(values).map((keyword) => {
    const value = values[keyword] ?? "";
    const isList = keyword === "UserKnownHostsFile" || keyword === "ProxyCommand";
    return `${keyword} ${isList ? value : quoted(value)}`;
  });

const asSettings = (values: Values, names: Values): string[] =>
  keywordsOf(values).map((keyword) => {
    const value = values[keyword] ?? "";
    return `${names[keyword]}: ${keyword === "Port" ? value : asYamlString(value)}`;
  });

/**
 * Formats a value as a YAML string. Also quotes a plain word that YAML would read as another type,
 * such as the user name `1000`.
 */
const asYamlString = (value: string): string =>
  /^(\d|(true|false|null)$)/i.test(value) ? JSON.stringify(value) : quoted(value);

/**
 * Wraps a value in double quotes if it has special characters. YAML and ssh_config(5) both accept
 * double quotes.
 */
const quoted = (value: string): string =>
  /^[\w/][\w./@-]*$/.test(value) ? value : JSON.stringify(value);

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { readUserFile } from "./userFile.ts";

/**
 * A host's SSH configuration: maps each ssh_config(5) keyword, in lower case, to the keyword's
 * values.
 */
export type SshConfig = Readonly<Partial<Record<string, readonly string[]>>>;

/** A jump host as written in `ProxyJump`. */
export interface NamedJump {
  readonly name: string;
  readonly user?: string | undefined;
  readonly port?: number | undefined;
}

/**
 * The timeout for ssh, ssh-add and ssh-keygen, in milliseconds. Even reading an SSH configuration
 * can hang, because the configuration may include a pipe or run a command.
 */
export const SSH_TOOL_TIMEOUT_MS = 5_000;
/**
 * The ssh_config keywords that Pulumi's command provider does not support, with the words for the
 * error message. The provider can only connect to an address, and authenticate with a private key
 * or an SSH agent.
 */
const UNSUPPORTED: readonly (readonly [keywords: readonly string[], is: string, why: string])[] = [
  [
    ["ProxyCommand", "BindAddress", "BindInterface"],
    "is reached by",
    "which Pulumi cannot do; expected a HostName that this host or one ProxyJump reaches",
  ],
  [
    ["CertificateFile", "PKCS11Provider"],
    "has",
    "which Pulumi cannot read; expected an IdentityFile, or an ssh agent that holds the key",
  ],
];

/**
 * Reads a host's SSH configuration from a file. Runs `ssh -G`, so that ssh itself parses the file.
 */
export function readSshConfig(file: string, name: string): SshConfig {
  try {
    readUserFile(file);
    return evaluate(file, name);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason =
      code === "ETIMEDOUT"
        ? `ssh -G -F ${file} takes too long; remove any Include of a pipe or slow Match exec`
        : message.split("\n").slice(0, 2).join(" ");
    throw new Error(`sshConfig: ${reason}`);
  }
}

/** Reads a host's SSH configuration, with `address` in place of a missing HostName. */
export function readHostConfig(file: string, name: string, address: string): SshConfig {
  const config = readSshConfig(file, name);
  if (config.hostname?.[0] !== name.toLowerCase()) return config;
  // ssh prints the name also for a HostName that repeats the name. ssh takes the first HostName,
  // so a last entry tells the two cases apart.
  const folder = mkdtempSync(join(tmpdir(), "dockernet-ssh-"));
  try {
    const extended = join(folder, "config");
    writeFileSync(extended, `${readUserFile(file)}\nHost *\nHostName ${address}\n`);
    return { ...config, hostname: evaluate(extended, name).hostname };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Returns ssh's built-in defaults for a host: the values that apply with an empty configuration
 * file.
 */
export const sshDefaults = (name: string): SshConfig => evaluate("/dev/null", name);

function evaluate(file: string, name: string): SshConfig {
  const printed = execFileSync("ssh", ["-G", "-F", file, "--", name], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
    timeout: SSH_TOOL_TIMEOUT_MS,
  });
  const config: Record<string, string[]> = {};
  for (const [, keyword = "", value = ""] of printed.matchAll(/^(\S+) (.*)$/gm)) {
    config[keyword] = [...(config[keyword] ?? []), value];
  }
  return config;
}

/**
 * Throws if an SSH configuration uses a keyword that Pulumi's command provider does not support.
 * `who` names the host in the error message.
 */
export function refuseUnsupported(config: SshConfig, who: string): void {
  for (const [keywords, is, why] of UNSUPPORTED) {
    for (const keyword of keywords) {
      const value = settingOf(config, keyword);
      if (value !== undefined)
        throw new Error(`sshConfig: ${who} ${is} ${keyword} ${value}, ${why}`);
    }
  }
}

/**
 * Returns the jump host that a host's `ProxyJump` names, or undefined without `ProxyJump`. Throws
 * for a chain of jump hosts, because Pulumi's command provider supports only a single jump host.
 */
export function namedJump(config: SshConfig, host: string): NamedJump | undefined {
  const value = settingOf(config, "ProxyJump");
  if (value === undefined) return undefined;
  if (value.includes(",")) throw jumpChainError(host, value);
  const [, user, bracketed, plain, port] =
    /^(?:(.+)@)?(?:\[(.+)\]|([^[\]]+?))(?::(\d+))?$/.exec(value) ?? [];
  return {
    name: bracketed ?? plain ?? value,
    user,
    port: port === undefined ? undefined : Number(port),
  };
}

/**
 * Reads a jump host's SSH configuration from `file`. Throws if the jump host is itself reached
 * through another jump host.
 */
export function readJumpConfig(file: string, jump: NamedJump, host: string): SshConfig {
  const config = readSshConfig(file, jump.name);
  const next = settingOf(config, "ProxyJump");
  if (next !== undefined) throw jumpChainError(host, `${jump.name}, and that host by ${next}`);
  refuseUnsupported(config, `${jump.name}, the jump host of ${host},`);
  return config;
}

const jumpChainError = (host: string, value: string) =>
  new Error(
    `sshConfig: ${host} is reached by ProxyJump ${value}, a chain of jump hosts, but Pulumi supports only one; expected a single host`,
  );

function settingOf(config: SshConfig, keyword: string): string | undefined {
  const [value = "none"] = config[keyword.toLowerCase()] ?? [];
  return value === "none" ? undefined : value;
}

/** Expands `~` and the ssh_config(5) tokens, such as `%h`, in a path from an SSH configuration. */
export function pathOf(config: SshConfig, path: string): string {
  const { hostname: h, host: n, port: p, user: r } = config;
  const tokens: SshConfig = { "%": ["%"], d: [homedir()], h, n, p, r };
  return expandHomePath(path.replaceAll(/%(.)/g, (token, letter) => tokens[letter]?.[0] ?? token));
}

/** Returns an absolute path, with a leading `~` expanded to the home folder, as ssh does. */
export const expandHomePath = (path: string): string =>
  resolve(path.replace(/^~(?=\/)/, homedir()).replaceAll('"', ""));

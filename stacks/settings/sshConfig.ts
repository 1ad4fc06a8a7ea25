import { execFileSync } from "node:child_process";
import { homedir } from "node:os";
import { resolve } from "node:path";
import { readUserFile } from "./userFile.ts";

/** Values of each keyword of ssh_config(5), in lower case. */
export type SshConfig = Readonly<Partial<Record<string, readonly string[]>>>;

/** A jump host as written in `ProxyJump`. */
export interface NamedJump {
  readonly name: string;
  readonly user?: string | undefined;
  readonly port?: number | undefined;
}

/**
 * Time limit of ssh and its tools, in milliseconds; a configuration may include pipes and run
 * commands.
 */
export const SSH_MS = 5_000;
/**
 * Keywords that the command provider does not support, and why: it dials an address, and takes a
 * private key or asks an ssh agent.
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

/** Reads a host's configuration from a file, through `ssh -G`: ssh knows the format best. */
export function readSshConfig(file: string, name: string): SshConfig {
  try {
    readUserFile(file);
    return evaluate(file, name);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const late = `ssh -G -F ${file} takes too long; remove any Include of a pipe or slow Match exec`;
    throw new Error(
      `sshConfig: ${code === "ETIMEDOUT" ? late : message.split("\n").slice(0, 2).join(" ")}`,
    );
  }
}

/** What ssh uses for a host without any configuration. */
export const sshDefaults = (name: string): SshConfig => evaluate("/dev/null", name);

function evaluate(file: string, name: string): SshConfig {
  const printed = execFileSync("ssh", ["-G", "-F", file, "--", name], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
    timeout: SSH_MS,
  });
  const config: Record<string, string[]> = {};
  for (const [, keyword = "", value = ""] of printed.matchAll(/^(\S+) (.*)$/gm)) {
    config[keyword] = [...(config[keyword] ?? []), value];
  }
  return config;
}

/**
 * Throws for a keyword that Pulumi's command provider does not support. `who` is the host, for the
 * message.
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
 * The jump host of a host, if it has one. Throws for a chain of jump hosts: the command provider
 * supports one.
 */
export function namedJump(config: SshConfig, host: string): NamedJump | undefined {
  const value = settingOf(config, "ProxyJump");
  if (value === undefined) return undefined;
  if (value.includes(",")) throw chain(host, value);
  const [, user, bracketed, plain, port] =
    /^(?:(.+)@)?(?:\[(.+)\]|([^[\]]+?))(?::(\d+))?$/.exec(value) ?? [];
  return {
    name: bracketed ?? plain ?? value,
    user,
    port: port === undefined ? undefined : Number(port),
  };
}

/**
 * Reads the configuration of a jump host from the same file. Throws if it is reached through
 * another jump host.
 */
export function readJumpConfig(file: string, jump: NamedJump, host: string): SshConfig {
  const config = readSshConfig(file, jump.name);
  const next = settingOf(config, "ProxyJump");
  if (next !== undefined) throw chain(host, `${jump.name}, and that one by ${next}`);
  refuseUnsupported(config, `${jump.name}, the jump host of ${host},`);
  return config;
}

const chain = (host: string, value: string) =>
  new Error(
    `sshConfig: ${host} is reached by ProxyJump ${value}, a chain of jump hosts, but Pulumi supports only one; expected a single host`,
  );

function settingOf(config: SshConfig, keyword: string): string | undefined {
  const [value = "none"] = config[keyword.toLowerCase()] ?? [];
  return value === "none" ? undefined : value;
}

/** Expands a path in a configuration, with the tokens of ssh_config(5). */
export function pathOf(config: SshConfig, path: string): string {
  const { hostname: h, host: n, port: p, user: r } = config;
  const tokens: SshConfig = { "%": ["%"], d: [homedir()], h, n, p, r };
  return inHome(path.replaceAll(/%(.)/g, (token, letter) => tokens[letter]?.[0] ?? token));
}

/** Resolves a path as ssh does: `~` is the home folder. */
export const inHome = (path: string): string =>
  resolve(path.replace(/^~(?=\/)/, homedir()).replaceAll('"', ""));

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { relative } from "node:path";
import { accountHome } from "../../toolchain/home.ts";
import { isLocked, isPublic, keyFileProblem } from "./keyFile.ts";
import { inHome, pathOf, SSH_MS, type SshConfig } from "./sshConfig.ts";
import { readUserFile } from "./userFile.ts";

/**
 * How a user authenticates: with a private key and its file, or, if undefined, with the ssh agent
 * at SSH_AUTH_SOCK.
 */
export interface UserKey {
  readonly keyFile?: string;
  readonly privateKey?: string;
}

/** The key in a file that the settings name. Throws if ssh could not use it without a terminal. */
export const keyOfFile = (file: string): UserKey => ({
  ...keyAt(inHome(file)),
  keyFile: portable(file),
});

function keyAt(path: string): UserKey {
  const problem = keyFileProblem(path);
  if (problem) throw new Error(`keyFile: ${problem.what}; ${problem.fix}`);
  return { keyFile: inProject(path), privateKey: read(path) };
}

/**
 * The key of a host in its ssh_config(5): the first IdentityFile that exists, is private and has no
 * passphrase; if those that exist are all public or encrypted, the ssh agent's key. Undefined if
 * none exists.
 */
export function configuredKey(config: SshConfig, who: string): UserKey | undefined {
  const files = filesOf(config).filter((file) => existsSync(file));
  const usable = files.find((file) => {
    const key = read(file);
    return !isPublic(key) && !isLocked(key);
  });
  if (usable !== undefined) return keyAt(usable);
  return files.length > 0 ? keyOfAgent(who, config) : undefined;
}

/** The ssh agent's key. Throws if there is no agent at SSH_AUTH_SOCK, or it holds no key. */
export function keyOfAgent(who: string, config?: SshConfig): UserKey {
  const [socket = "SSH_AUTH_SOCK"] = config?.identityagent ?? [];
  if (socket !== "SSH_AUTH_SOCK") {
    throw new Error(
      `sshConfig: ${who} has IdentityAgent ${socket}, but only the ssh agent at SSH_AUTH_SOCK is supported; remove IdentityAgent and set SSH_AUTH_SOCK, or set keyFile`,
    );
  }
  const missing = agentProblem();
  if (missing === undefined) return {};
  const none =
    config &&
    `; sshConfig has no key without a passphrase for ${who}: ${filesOf(config).join(", ")}`;
  throw new Error(
    `keyFile: expected the path of a private key, or one in the ssh agent (ssh-add FILE); ssh-add -l: ${missing}${none ?? ""}`,
  );
}

/** Why the ssh agent cannot be used, as printed by ssh-add(1); undefined if it holds a key. */
export function agentProblem(): string | undefined {
  const { status, stdout, stderr, error } = listAgentKeys();
  if (status === 0) return undefined;
  const said = error?.message ?? (stderr.trim() || stdout.trim());
  return said.replace(/\.$/, "");
}

const listAgentKeys = () => spawnSync("ssh-add", ["-l"], { encoding: "utf8", timeout: SSH_MS });

const fingerprintsIn = (printed: string | null): string[] =>
  printed?.match(/(?<=^\d+ )SHA256:\S+/gm) ?? [];

/** The fingerprints of the ssh agent's keys, in the order in which they are offered to a host. */
export const agentKeys = (): string[] => fingerprintsIn(listAgentKeys().stdout);

/** True if the ssh agent has the key that is in this file. */
export function isInAgent(file: string): boolean {
  const { stdout } = spawnSync("ssh-keygen", ["-l", "-f", file], {
    encoding: "utf8",
    timeout: SSH_MS,
  });
  const [fingerprint] = fingerprintsIn(stdout);
  return fingerprint !== undefined && agentKeys().includes(fingerprint);
}

/**
 * Key file of a host that is gone; not read. The file in the settings, else the first existing one
 * of sshConfig.
 */
export function keyFileOf(file: string | undefined, config: SshConfig = {}): string | undefined {
  if (file !== undefined) return portable(file);
  const path = filesOf(config).find((each) => existsSync(each));
  return path === undefined ? undefined : inProject(path);
}

const filesOf = (config: SshConfig): string[] =>
  (config.identityfile ?? []).map((file) => pathOf(config, file));

function read(path: string): string {
  try {
    return readUserFile(path).toString();
  } catch (error) {
    throw new Error(`keyFile: ${(error as Error).message}`);
  }
}

/**
 * Keeps the `~` of a path, because a colleague has another home. ssh expands it to the account's
 * home, whatever HOME says.
 */
function portable(file: string): string {
  const path = inProject(inHome(file));
  return file.startsWith("~/") && path === `${accountHome()}${file.slice(1)}` ? file : path;
}

/**
 * Makes a path in the project's folder, where Pulumi runs the program, relative: another clone may
 * use the state.
 */
function inProject(path: string): string {
  const from = relative(".", path);
  return from.startsWith("..") ? path : from;
}

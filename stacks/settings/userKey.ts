import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { relative } from "node:path";
import { agentKeys, agentProblem, fingerprintsIn } from "../../components/internal/index.ts";
import { accountHome } from "../../toolchain/home.ts";
import { hasPassphrase, isPublicKey, keyFileProblem } from "./keyFile.ts";
import { expandHomePath, pathOf, SSH_TOOL_TIMEOUT_MS, type SshConfig } from "./sshConfig.ts";
import { readUserFile } from "./userFile.ts";

/**
 * The private key for an SSH login: the key file's path and contents. If both fields are undefined,
 * the login uses the SSH agent at SSH_AUTH_SOCK.
 */
export interface UserKey {
  readonly keyFile?: string;
  readonly privateKey?: string;
}

/**
 * Reads the private key that the setting `keyFile` names. Throws if ssh could not use the key
 * without prompting.
 */
export const keyOfFile = (file: string): UserKey => ({
  ...keyAt(expandHomePath(file)),
  keyFile: portable(file),
});

function keyAt(path: string): UserKey {
  const problem = keyFileProblem(path);
  if (problem) throw new Error(`keyFile: ${problem.what}; ${problem.fix}`);
  return { keyFile: inProject(path), privateKey: read(path) };
}

/**
 * Returns the key that a host's ssh_config(5) entry selects: the first IdentityFile that exists, is
 * a private key and has no passphrase. If all existing IdentityFiles are public or encrypted, falls
 * back to the SSH agent. Returns undefined if no IdentityFile exists.
 */
export function configuredKey(config: SshConfig, who: string): UserKey | undefined {
  const files = filesOf(config).filter((file) => existsSync(file));
  const usable = files.find((file) => {
    const key = read(file);
    return !isPublicKey(key) && !hasPassphrase(key);
  });
  if (usable !== undefined) return keyAt(usable);
  return files.length > 0 ? keyOfAgent(who, config) : undefined;
}

/**
 * Returns an empty `UserKey`, which selects the SSH agent. Throws if no agent runs at
 * SSH_AUTH_SOCK, or if the agent holds no key.
 */
export function keyOfAgent(who: string, config?: SshConfig): UserKey {
  const [socket = "SSH_AUTH_SOCK"] = config?.identityagent ?? [];
  if (socket !== "SSH_AUTH_SOCK") {
    throw new Error(
      `sshConfig: ${who} has IdentityAgent ${socket}, but only the ssh agent at SSH_AUTH_SOCK is supported; remove IdentityAgent and set SSH_AUTH_SOCK, or set keyFile`,
    );
  }
  const problem = agentProblem();
  if (problem === undefined) return {};
  const configHint =
    config &&
    `; sshConfig has no key without a passphrase for ${who}: ${filesOf(config).join(", ")}`;
  throw new Error(
    `keyFile: expected the path of a private key, or one in the ssh agent (ssh-add FILE); ssh-add -l: ${problem}${configHint ?? ""}`,
  );
}

/** True if the SSH agent holds the key that is stored in `file`. */
export function isInAgent(file: string): boolean {
  const { stdout } = spawnSync("ssh-keygen", ["-l", "-f", file], {
    encoding: "utf8",
    timeout: SSH_TOOL_TIMEOUT_MS,
  });
  const [fingerprint] = fingerprintsIn(stdout);
  return fingerprint !== undefined && agentKeys().includes(fingerprint);
}

/**
 * Returns the path of the key file for a host marked `gone`, without reading the key: the `keyFile`
 * setting if given, otherwise the first existing IdentityFile in `sshConfig`.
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
 * Returns a key file's path in a form that also works for colleagues who share the Pulumi state. A
 * leading `~` is kept, but only if it means the account's home folder, because ssh expands `~` to
 * that folder and ignores HOME.
 */
function portable(file: string): string {
  const path = inProject(expandHomePath(file));
  return file.startsWith("~/") && path === `${accountHome()}${file.slice(1)}` ? file : path;
}

/**
 * Returns a relative path for a file inside the project folder, where Pulumi runs the program, so
 * that another clone can use the same Pulumi state. Other paths are returned unchanged.
 */
function inProject(path: string): string {
  const from = relative(".", path);
  return from.startsWith("..") ? path : from;
}

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type HostShell, sshShell } from "../shell/hostShell.ts";
import { keyOf, loginProblem, type SshJump, sshOptions } from "../shell/sshOptions.ts";
import type { Finding } from "../util/finding.ts";
import { privateFolder } from "../util/privateFolder.ts";
import type { Account, PinnedLogin } from "./account.ts";
import { adviceOn } from "./advice.ts";
import type { LoginResponse } from "./response.ts";

/** The way in which a session logs in. */
export interface SessionLogin {
  /** Logins with the same id share a session. */
  readonly id: string;
  readonly address: string;
  /** `USER@ADDRESS` */
  readonly name: string;
  readonly slowness: number;
  /** Returns the ssh command. The caller must remove the key files as soon as ssh has read them. */
  prepare(): Promise<{ readonly shell: HostShell; readonly removeKeys: () => void }>;
  adviceOn(response: LoginResponse): Finding | undefined;
  /** The same login over a new connection, if this login may use a connection of the user. */
  readonly unshared?: SessionLogin | undefined;
}

/** Throws if a field is malformed, so that ssh could mistake the field for an option. */
export function pinnedLogin(login: PinnedLogin): SessionLogin {
  const problem = loginProblem(login) ?? (login.jump && loginProblem(login.jump));
  if (problem) throw new Error(problem);
  const { address, user, jump, passphrase, password, agentSocket, slowness, vmSerial } = login;
  const accounts = [login, jump].map((each) => each && accountId(each, agentSocket));
  return {
    id: JSON.stringify([accounts, passphrase, password, slowness, vmSerial]),
    address,
    name: `${user}@${address}`,
    slowness,
    prepare: () => preparePinned(login),
    adviceOn: (response) => adviceOn(login, response),
  };
}

/** Scripts get a key as text, and the Docker provider gets the same key as a file. */
function accountId(account: Account, agentSocket: string | undefined): unknown[] {
  const { address, port, user, privateKey, keyFile } = account;
  const key = privateKey ?? (keyFile && contentsOrPath(keyFile)) ?? agentSocket;
  return [address, port, user, keyOf(account), key?.trim()];
}

function contentsOrPath(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    // ssh reports a file that cannot be read.
    return file;
  }
}

const ASKPASS = `#!/bin/sh
case $1 in
*assphrase*) printf '%s\\n' "$DOCKERNET_PASSPHRASE" ;;
*) printf '%s\\n' "$DOCKERNET_PASSWORD" ;;
esac`;

async function preparePinned(login: PinnedLogin): ReturnType<SessionLogin["prepare"]> {
  const { jump, passphrase, password, agentSocket, slowness } = login;
  const hasSecret = (passphrase ?? password) !== undefined;
  // ssh reads keys only from files.
  const needsFiles = hasSecret || (login.privateKey ?? jump?.privateKey) !== undefined;
  const folder = needsFiles ? await privateFolder("dockernet-login-") : undefined;
  const removeKeys = (): void => folder?.remove();
  const write = (name: string, text: string, mode: number): string => {
    const path = join(folder?.path ?? "", name);
    writeFileSync(path, `${text.trimEnd()}\n`, { mode });
    return path;
  };
  const targetOf = (name: string, account: Account): SshJump => {
    const { address, user, port, hostKey, privateKey } = account;
    const keyFile = privateKey === undefined ? account.keyFile : write(name, privateKey, 0o600);
    return { address, user, port, hostKey, keyFile, slowness };
  };
  try {
    const target = targetOf("key", login);
    const options = sshOptions({ ...target, jump: jump && targetOf("jump-key", jump) });
    const prompts = hasSecret ? ["-o", "BatchMode=no", "-o", "NumberOfPasswordPrompts=1"] : [];
    const environment = {
      SSH_AUTH_SOCK: agentSocket,
      ...(hasSecret && {
        SSH_ASKPASS: write("askpass", ASKPASS, 0o700),
        SSH_ASKPASS_REQUIRE: "force",
        DOCKERNET_PASSPHRASE: passphrase,
        DOCKERNET_PASSWORD: password,
      }),
    };
    const shell = sshShell(target, [...UNSHARED, ...prompts, ...options]);
    return { shell: { ...shell, environment }, removeKeys };
  } catch (error) {
    removeKeys();
    throw error;
  }
}

/**
 * A connection that ssh shares outlives the run. Such a connection may also be older than a
 * `usermod`, or lead to a machine that has been replaced.
 */
const UNSHARED = ["-o", "ControlPath=none"];
/** The user's own shared connection may be the only way in, as with a second factor. */
const SHARED_IF_OPEN = ["-o", "ControlMaster=no"];

/** Returns the login of a shell whose ssh options are given, as those of a Docker provider are. */
export function loginOfShell(
  shell: HostShell,
  sharing: "fresh" | "use an open connection",
): SessionLogin {
  const [ssh = "", ...words] = shell.interpreter;
  const interpreter = [ssh, ...(sharing === "fresh" ? UNSHARED : SHARED_IF_OPEN), ...words];
  const address = words.at(-1) ?? "";
  return {
    id: JSON.stringify([interpreter, shell.environment?.SSH_AUTH_SOCK]),
    address,
    name: shell.login ?? address,
    slowness: shell.slowness ?? 1,
    prepare: async () => ({ shell: { ...shell, interpreter }, removeKeys: () => undefined }),
    adviceOn: () => undefined,
    unshared: sharing === "fresh" ? undefined : loginOfShell(shell, "fresh"),
  };
}

/** The unknown server gets no password and no agent. A jump host stays pinned. */
const ANY_HOST_KEY = [
  "KnownHostsCommand=none",
  "UserKnownHostsFile=/dev/null",
  "GlobalKnownHostsFile=/dev/null",
  "StrictHostKeyChecking=no",
  "PreferredAuthentications=publickey",
  "ForwardAgent=no",
  "ClearAllForwardings=yes",
].flatMap((option) => ["-o", option]);

/** Only for a question without secrets, to a server that has shown another host key. */
export const withAnyHostKey = (login: SessionLogin): SessionLogin => ({
  ...login,
  id: `any host key ${login.id}`,
  async prepare() {
    const { shell, removeKeys } = await login.prepare();
    const [ssh = "", ...words] = shell.interpreter;
    return { shell: { ...shell, interpreter: [ssh, ...ANY_HOST_KEY, ...words] }, removeKeys };
  },
});

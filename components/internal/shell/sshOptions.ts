import { createHash } from "node:crypto";
import { isPort } from "../util/numbers.ts";
import { quote } from "../util/quote.ts";

/** An SSH destination. */
export interface SshTarget {
  readonly address: string;
  /** The host's public key, as `ssh-ed25519 AAAA…`. Any further words are ignored as a comment. */
  readonly hostKey: string;
  /** Path of the private key file. If undefined, ssh uses the SSH agent at SSH_AUTH_SOCK. */
  readonly keyFile?: string | undefined;
  /** The jump host to connect through. If undefined, ssh connects directly. */
  readonly jump?: SshJump | undefined;
  /** Multiplier for how long ssh waits for the host's SSH banner. Defaults to 1. */
  readonly slowness?: number | undefined;
}

export type SshJump = Omit<SshTarget, "jump"> & { readonly user: string; readonly port: number };

/**
 * Matches user names that ssh or a shell could misread: names that are empty, look like an option,
 * or contain spaces or shell metacharacters.
 */
const UNSAFE_USER = /^$|^-|\\$|[\s\p{Cc}'"`;&<>|(){}]/u;

export const isUser = (text: string): boolean => !UNSAFE_USER.test(text);

/**
 * Returns an error message if a field of an SSH login is malformed, so that ssh could mistake the
 * field for an option. Returns undefined for a valid login.
 */
export function loginProblem(login: {
  readonly address: string;
  readonly user?: string | undefined;
  readonly port?: number | undefined;
  readonly hostKey: string;
  readonly keyFile?: string | undefined;
}): string | undefined {
  const { address, user = "root", port = 22, hostKey, keyFile = "" } = login;
  const got = (value: unknown) => `got ${JSON.stringify(value).slice(0, 40)}`;
  if (!/^[\p{L}\p{N}:_][\p{L}\p{N}.:_%-]*$/u.test(address))
    return `host: expected an address or name, ${got(address)}`;
  if (!isUser(user))
    return `user of ${address}: expected a name without spaces, quotes or a leading hyphen, ${got(user)}`;
  if (!isPort(port)) {
    return `port of ${address}: expected 1 to 65535, ${got(port)}`;
  }
  if (/\p{Cc}/u.test(keyFile)) return `key file for ${address}: expected a path, ${got(keyFile)}`;
  if (!isHostKey(hostKey)) return `host key: expected ssh-ed25519 and the key, ${got(hostKey)}`;
  return undefined;
}

export const isHostKey = (text: string): boolean => /^ssh-ed25519[ \t]+[^\s%'"\\]+/.test(text);

/** Returns a jump host without `privateKey`, which only the command provider uses. */
export function withoutPrivateKey<T extends { readonly privateKey?: unknown }>(
  jump: T,
): Omit<T, "privateKey"> {
  const { privateKey: _, ...rest } = jump;
  return rest;
}

/** How long ssh keeps an idle connection open for reuse, in seconds. */
export const SSH_CONTROL_PERSIST_SEC = 10;

/**
 * Returns the ssh options for a host. With these options ssh never prompts, trusts only the pinned
 * host key, and shares one connection among many commands.
 */
export function sshOptions(target: SshTarget): string[] {
  const { address, keyFile, jump } = target;
  const seed = [address, keyOf(target), keyFile ?? "", ...(jump ? login(jump) : [])].join(" ");
  // The name of ssh's control socket depends on the host key, so that a host recreated at the same
  // address gets a new connection. The socket is in the home folder, where other users cannot
  // replace it. The name is short because a socket path is limited to 107 bytes (unix(7)).
  const socket = `~/.dockernet-${createHash("sha256").update(seed).digest("hex").slice(0, 12)}`;
  return [
    ...pinnedOptions(target),
    ...options({
      ControlMaster: "auto",
      ControlPath: `${socket}-%r`,
      ControlPersist: String(SSH_CONTROL_PERSIST_SEC),
    }),
    ...(jump ? options({ ProxyCommand: proxyCommand(jump) }) : []),
  ];
}

/**
 * Returns the ssh command that forwards its standard input and output through a jump host to the
 * destination `to`, given as HOST:PORT (`ssh -W` in ssh(1)).
 */
export const jumpCommand = (jump: SshJump, to: string): string[] => [
  "ssh",
  "-W",
  to,
  ...login(jump),
];

/**
 * Returns the ProxyCommand (ssh_config(5)) for a jump host; ssh replaces %h and %p with the
 * destination's host and port. ssh runs the command in the user's own shell, so every word is put
 * in single quotes, which all shells parse alike.
 */
const proxyCommand = (jump: SshJump): string =>
  ["ssh", "-W", "[%h]:%p", ...login(jump).map((word) => word.replaceAll("%", "%%"))]
    .map(quote)
    .join(" ");

const login = (jump: SshJump): string[] => [
  ...pinnedOptions(jump),
  "-l",
  jump.user,
  "-p",
  String(jump.port),
  "--",
  jump.address,
];

/** Returns the ssh options that trust only the target's host key and offer only the user's key. */
const pinnedOptions = (target: SshTarget): string[] => [
  "-F",
  "/dev/null",
  ...identity(target.keyFile),
  ...options({
    BatchMode: "yes",
    IdentitiesOnly: target.keyFile === undefined ? "no" : "yes",
    // ConnectTimeout covers everything up to the host's SSH banner, including the login at a jump
    // host.
    ConnectTimeout: String(Math.ceil((target.jump ? 10 : 5) * (target.slowness ?? 1))),
    ServerAliveInterval: "5",
    ServerAliveCountMax: "2",
    StrictHostKeyChecking: "yes",
    HostKeyAlgorithms: "ssh-ed25519",
    UserKnownHostsFile: "/dev/null",
    GlobalKnownHostsFile: "/dev/null",
    KnownHostsCommand: `/usr/bin/env echo %H ${keyOf(target)}`,
  }),
];

/** Returns a host key without its comment. */
export const keyOf = ({ hostKey }: Pick<SshTarget, "hostKey">): string =>
  hostKey.split(/\s+/).slice(0, 2).join(" ");

const options = (values: Readonly<Record<string, string>>): string[] =>
  Object.entries(values).flatMap(([key, value]) => ["-o", `${key}=${value}`]);

/**
 * Returns the ssh options that select the private key. ssh expands % tokens in a key's path (TOKENS
 * in ssh_config(5)), but `-i` checks that the file exists before expanding, so a path with % is
 * passed escaped as IdentityFile. Without a path, ssh must use only the agent, and not the user's
 * default key files.
 */
const identity = (keyFile: string | undefined): string[] => {
  if (keyFile === undefined) return ["-o", "IdentityFile=none"];
  return keyFile.includes("%")
    ? ["-o", `IdentityFile="${keyFile.replaceAll("%", "%%").replaceAll(/["\\]/g, "\\$&")}"`]
    : ["-i", keyFile];
};

import { stripControlCharacters } from "../util/controlCharacters.ts";

/**
 * What has come of a login:
 * - `denied`: the SSH server is the right machine, and does not accept the key or the user.
 * - `no shell`: the server accepts the login, and the user's login shell runs no command.
 * - `refuses`: the connection is refused, as by a stopped SSH server or a firewall's rate limit.
 * - `cut off`: the workstation has no way to the machine's network.
 * - `unclear`: says nothing about the machine.
 */
export interface LoginResponse {
  readonly kind:
    | "answers"
    | "denied"
    | "no shell"
    | "other key"
    | "refuses"
    | "silent"
    | "cut off"
    | "unclear";
  readonly reason: string;
  /** True if the response is the jump host's, and so says nothing about the host behind. */
  readonly isOfJump?: boolean;
}

/** ssh has one exit code for all failures. A group captures the host that a message is about. */
const MESSAGES: readonly (readonly [RegExp, LoginResponse["kind"]])[] = [
  // The command provider reads some formats of keys that ssh does not read.
  [/^Load key /, "unclear"],
  [/@([^@\s]+): Permission denied/, "denied"],
  [/Too many authentication failures/, "denied"],
  [/Host key for \[?([^\s\]]+)\S* has changed/, "other key"],
  [/connect to host (\S+) port \d+: .* refused/, "refuses"],
  [/connect to host (\S+) port \d+: (?:.* timed out|No route|Host is down)/, "silent"],
  [/resolve hostname (\S+): (?:Name or service not known|nodename nor|No address)/, "silent"],
  [/connect to host .* Network is unreachable|resolve hostname .* Temporary failure/, "cut off"],
  [/connect to host|resolve hostname|administratively prohibited/, "unclear"],
  [/open failed: connect failed: Connection refused/, "refuses"],
  // Behind a jump host, ssh calls the host UNKNOWN.
  [/open failed: connect failed|Connection to UNKNOWN port \d+ timed out/, "silent"],
  [/Connection to (\S+) port \d+ timed out/, "silent"],
  [/Timeout, server (\S+) not responding/, "silent"],
];

export const LOOPBACK_HOST = /^(localhost|127\.[\d.]+|::1)$/i;
/** The line with which ssh ends if the jump host's ssh has failed. */
const JUMP_HAS_FAILED = /closed by UNKNOWN port/;

/** Judges the error output of an ssh that could not log in to `address`. */
export function responseIn(stderr: string, address: string): LoginResponse {
  const lines = stderr.trim().split("\n").map(stripControlCharacters);
  for (const [pattern, kind] of MESSAGES) {
    const line = lines.find((each) => pattern.test(each))?.trim();
    if (line === undefined) continue;
    const subject = pattern.exec(line)?.[1] ?? address;
    const isOfJump =
      subject.toLowerCase() !== address.toLowerCase() ||
      (kind === "denied" && JUMP_HAS_FAILED.test(stderr));
    const reason = kind === "other key" ? `${subject} has another host key` : line;
    if (isOfJump) return { kind: kind === "silent" ? "cut off" : kind, reason, isOfJump };
    // The workstation itself refuses the forwarded port of a VM that is off.
    if (kind === "refuses" && LOOPBACK_HOST.test(address)) return { kind: "silent", reason };
    return { kind, reason };
  }
  return { kind: "unclear", reason: lines.at(-1) ?? "" };
}

/** True if another attempt would fail in the same way, until somebody changes the login or the host. */
export const isRejection = ({ kind }: LoginResponse): boolean =>
  kind === "denied" || kind === "no shell" || kind === "other key";

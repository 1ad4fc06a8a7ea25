import { type HostShell, runCommand, SSH_FAILED, sshShell } from "../host-script/hostShell.ts";
import { withLogin } from "../host-script/login.ts";
import { stripControlCharacters } from "../lib/util/controlCharacters.ts";
import { type CommandFailure, errorTail } from "../lib/util/run.ts";
import type { Machine } from "./recorded.ts";

/** What has come of dialling a machine. `unclear` says nothing about the machine. */
export interface Response {
  readonly kind: "answers" | "silent" | "other key" | "unclear";
  readonly reason: string;
}

const TIMEOUT_MS = 30_000;

export const isAway = ({ kind }: Response): boolean => kind === "silent" || kind === "other key";

/** Calls `use` with a shell that logs in to a machine as the state has recorded. */
export function onMachine<T>(machine: Machine, use: (shell: HostShell) => Promise<T>): Promise<T> {
  const { access } = machine;
  if ("login" in access)
    return withLogin(access.login, 1, (shell) => use({ ...shell, sudo: access.sudo }));
  const options = ["-o", "ControlPath=none", ...access.sshOptions];
  return use(sshShell({ ...machine, user: access.user }, options));
}

/** Asks whether a machine still answers with its recorded host key. */
export const knock = (machine: Machine): Promise<Response> =>
  onMachine(machine, (shell) => knockWith({ ...shell, sudo: false }, machine.address));

export async function knockWith(shell: HostShell, address: string): Promise<Response> {
  const timeoutMs = Math.ceil(TIMEOUT_MS * (shell.slowness ?? 1));
  try {
    await runCommand(shell, ["true"], { timeoutMs });
    return { kind: "answers", reason: "the login works" };
  } catch (error) {
    const { code, stderr = "" } = error as CommandFailure;
    if (code === SSH_FAILED) return responseIn(stderr, address);
    return { kind: "unclear", reason: stripControlCharacters(errorTail(error, 1)) };
  }
}

/** ssh has one exit code for all failures. A group captures the host that a message is about. */
const MESSAGES: readonly (readonly [RegExp, Response["kind"]])[] = [
  [/@([^@\s]+): Permission denied/, "answers"],
  [/Host key for \[?([^\s\]]+)\S* has changed/, "other key"],
  [/connect to host (\S+) port \d+: (?:.* timed out|.* refused|No route|Host is down)/, "silent"],
  [/resolve hostname (\S+): (?:Name or service not known|nodename nor|No address)/, "silent"],
  [/connect to host|resolve hostname|administratively prohibited/, "unclear"],
  // Behind a jump host, ssh calls the host UNKNOWN.
  [/open failed: connect failed|Connection to UNKNOWN port \d+ timed out/, "silent"],
  [/Connection to (\S+) port \d+ timed out/, "silent"],
  [/Timeout, server (\S+) not responding/, "silent"],
];

/** Judges ssh's error output. The failure of a jump host says nothing about the host behind. */
export function responseIn(stderr: string, address: string): Response {
  const lines = stderr.trim().split("\n").map(stripControlCharacters);
  for (const [pattern, kind] of MESSAGES) {
    const line = lines.find((each) => pattern.test(each));
    if (line === undefined) continue;
    const subject = pattern.exec(line)?.[1] ?? address;
    if (subject.toLowerCase() !== address.toLowerCase()) return { kind: "unclear", reason: line };
    return { kind, reason: kind === "other key" ? `${address} has another host key` : line.trim() };
  }
  return { kind: "unclear", reason: lines.at(-1) ?? "" };
}

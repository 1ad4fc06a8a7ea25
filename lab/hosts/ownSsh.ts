import { randomBytes } from "node:crypto";
import { limitFunction } from "p-limit";
import {
  errorTail,
  type HostShell,
  isUser,
  runScript,
  scriptOf,
  sshShell,
  stripControlCharacters,
  textOf,
} from "../../components/internal/index.ts";
import { LabError } from "./errors.ts";
import type { HostSession } from "./session.ts";
import { openSession, type Runner } from "./sessions.ts";

// Logs in to hosts as the user's own `ssh` would, with their configuration, keys and known hosts.

/** The user and the port are empty if the user's SSH configuration decides. */
export interface SshDestination {
  readonly user: string;
  readonly address: string;
  readonly port: string;
}

const DESTINATION = /^(?:ssh:\/\/)?(?:(.+)@)?(?:(\w[\w.-]*)|\[([\da-f:]+)\])(?::(\d{1,5}))?\/?$/i;
const BARE_IPV6 = /^(?:(.+)@)?()([\da-f]*:[\da-f]*:[\da-f:]*)$/i;

export function parseDestination(text: string): SshDestination {
  const [, user = "", name, ipv6, port = ""] = DESTINATION.exec(text) ?? BARE_IPV6.exec(text) ?? [];
  const address = name || ipv6;
  const isValidUser = user === "" || (isUser(user) && !/[:/]/.test(user));
  const isValidPort = port === "" || (Number(port) >= 1 && Number(port) <= 65_535);
  if (address && isValidUser && isValidPort) return { user, address, port };
  // The text is not shown, because it may have a password.
  throw new LabError("expected a host as [ssh://][USER@]NAME[:PORT], such as admin@node1");
}

export interface SshLogin {
  readonly shell: HostShell;
  /** The port of sshd on the host. */
  readonly port: number;
  readonly session: HostSession;
}

/** Leaves time to confirm a host key, or to type a passphrase. */
const LOGIN_MS = 120_000;
/** sshd allows ten sessions on a connection, and each tcpdump needs a session too. */
const PARALLEL_COMMANDS = 5;

const WHO_AM_I = `if [ "$(id -u)" = 0 ]; then who=root; elif sudo -n sh -c : </dev/null >/dev/null 2>&1; then who=sudo; else who=user; fi
echo "$who \${SSH_CONNECTION##* }"`;

/** Opens one connection for all commands, which run as root if the login allows that. */
export async function logIn(name: string, destination: SshDestination): Promise<SshLogin> {
  const options = [
    "ControlMaster=auto",
    `ControlPath=~/.dockernet-${randomBytes(6).toString("hex")}`,
    "ControlPersist=20",
    "ConnectTimeout=10",
    "ServerAliveInterval=5",
    // A configuration for interactive logins may set these options.
    "RequestTTY=no",
    "RemoteCommand=none",
    "ClearAllForwardings=yes",
    "ForwardAgent=no",
  ].map((option) => `-o${option}`);
  const printed = await runScript(sshShell(destination, options), WHO_AM_I, {
    timeoutMs: LOGIN_MS,
  }).catch((error) => {
    throw new LabError(
      `ssh cannot log in to ${name}: ${stripControlCharacters(errorTail(error, 1))}`,
    );
  });
  const [who, port] = textOf(printed).split(" ");
  const shell = { ...sshShell(destination, ["-oBatchMode=yes", ...options]), sudo: who === "sudo" };
  const runner: Runner = async (command, timeoutMs, signal, input) =>
    textOf(await runScript(shell, scriptOf(command, input), { timeoutMs, signal }));
  const limitedRunner = limitFunction(runner, { concurrency: PARALLEL_COMMANDS });
  const session = { ...openSession(name, limitedRunner), isUnprivileged: who === "user" };
  return { shell, port: Number(port) || 22, session };
}

import { type Finding, problem } from "../util/finding.ts";
import { quoteIfNeeded } from "../util/quote.ts";
import type { Account, PinnedLogin } from "./account.ts";
import { agentProblem } from "./agent.ts";
import type { LoginResponse } from "./response.ts";

// Says why a login does not work, and what to do.

type Destination = Pick<Account, "address" | "user" | "port">;

/** Returns the ssh arguments that a user would type to log in to the host. */
export function loginArguments({
  address,
  user,
  port,
  jump,
}: Destination & { readonly jump?: Destination | undefined }): string {
  const through = jump ? ["-o", `ProxyJump=${jump.user}@${jump.address}:${jump.port}`] : [];
  return [...through, "-p", String(port), `${user}@${address}`].map(quoteIfNeeded).join(" ");
}

export const REFUSED_CONNECTION_ADVICE =
  "if the firewall limits the rate of logins, as ufw limit does, wait 30 s. " +
  "Otherwise start the SSH server, or correct the port";

export const LOGIN_SHELL_FIX =
  "on the host, remove the exit from ~/.bashrc or a similar file, " +
  "or the forced command from ~/.ssh/authorized_keys";

/** The id of the finding for an agent without keys. No change to a host can mend that. */
export const NO_KEY = "ssh-agent";

/** Returns undefined if ssh's own reason says all that is known. */
export function adviceOn(login: PinnedLogin, response: LoginResponse): Finding | undefined {
  const { kind, reason, isOfJump } = response;
  const account = isOfJump && login.jump ? login.jump : login;
  const where = account === login ? "" : "at the jump host, ";
  const what = `${where}${reason.replace(/\.$/, "")}`;
  if (kind === "refuses") return problem("ssh", what, REFUSED_CONNECTION_ADVICE);
  const setting = account === login ? "hostKey" : "the jump host's hostKey";
  if (kind === "other key")
    return problem("host-key", what, {
      why: "the machine was replaced or reinstalled, its key was rotated, or the connection is intercepted",
      fix: `read /etc/ssh/ssh_host_ed25519_key.pub on that machine, and set ${setting} to that key`,
    });
  if (kind === "no shell")
    return problem("login-shell", what, `set the right user. Or ${LOGIN_SHELL_FIX}`);
  if (kind !== "denied") return undefined;

  const usesAgent = (account.privateKey ?? account.keyFile) === undefined;
  const hasPassword = account === login && login.password !== undefined;
  const ofAgent = usesAgent && !hasPassword ? agentProblem(login.agentSocket ?? "") : undefined;
  if (ofAgent !== undefined) {
    const hasAgent = /no identities/i.test(ofAgent);
    return problem(NO_KEY, what, {
      why: `the login needs a key from the SSH agent: ${ofAgent}`,
      fix: hasAgent ? "ssh-add" : 'eval "$(ssh-agent)" && ssh-add',
    });
  }
  if (usesAgent && /Too many authentication failures/.test(reason))
    return problem("ssh-key", what, {
      why: "the agent's keys are tried in order, and sshd allows 6 attempts by default (MaxAuthTries)",
      fix: 'start an agent with only the keys of these hosts: eval "$(ssh-agent)" && ssh-add FILE',
    });
  return problem("ssh-key", what, {
    why: `${account.user} is the wrong user, or does not accept ${hasPassword ? "the password" : keyInWords(account)}`,
    fix: `set the right user, or ${hasPassword ? "the right password" : keyFix(account)}`,
  });
}

function keyInWords({ privateKey, keyFile }: Account): string {
  if (privateKey !== undefined) return "privateKey";
  return keyFile === undefined ? "any key of the SSH agent" : `the key ${keyFile}`;
}

function keyFix(account: Account): string {
  const { privateKey, keyFile } = account;
  if (privateKey !== undefined) return "add the public key to that user's authorized_keys";
  if (keyFile === undefined)
    return `load the right key with ssh-add FILE, or authorize yours: ssh-copy-id ${loginArguments(account)}`;
  const file = quoteIfNeeded(keyFile);
  return (
    `unlock a key that has a passphrase with ssh-add ${file}, ` +
    `or authorize the key: ssh-copy-id -i ${file} ${loginArguments(account)}`
  );
}

/** Matches the errors that sudo and sudo-rs print when they need a password. */
const ASKS_FOR_PASSWORD = /sudo(-rs)?: .*(password|askpass|terminal|interactive authentication)/i;

/** Judges the error output of `sudo -n`. Returns undefined if the error is not sudo's. */
export function sudoRefusal(user: string, said: string): Finding | undefined {
  if (ASKS_FOR_PASSWORD.test(said)) {
    // sudo ignores files in /etc/sudoers.d whose names contain a dot, so replace the dots of the
    // user name.
    const file = `/etc/sudoers.d/${user.replaceAll(".", "_")}`;
    return problem("sudo", `sudo asks ${user} for a password`, {
      why: "scripts run without a terminal",
      fix: `echo ${quoteIfNeeded(`${user} ALL=(ALL) NOPASSWD: ALL`)} | sudo tee -a ${quoteIfNeeded(file)}`,
    });
  }
  if (/sudo.*not found/i.test(said))
    return problem("sudo", "sudo is not installed", {
      why: "the host has sudo: true",
      fix: "apt-get install sudo, or log in as root",
    });
  if (!/sudo/i.test(said)) return undefined;
  return problem("sudo", `sudo refuses ${user}: ${said}`, {
    why: "the scripts need root",
    fix: "see sudoers(5)",
  });
}

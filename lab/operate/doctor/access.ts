import { createHash } from "node:crypto";
import { LoginShellError, textOf } from "../../../components/host-script/hostShell.ts";
import { jumpCommand } from "../../../components/host-script/sshOptions.ts";
import { counted } from "../../../components/lib/util/lists.ts";
import { word } from "../../../components/lib/util/quote.ts";
import { errorTail, run, TimeoutError } from "../../../components/lib/util/run.ts";
import type { HostAccess, JumpAccess } from "../../../stacks/settings/access.ts";
import { keyFileProblem } from "../../../stacks/settings/keyFile.ts";
import type { LoginStep } from "../../../stacks/settings/loginAdvice.ts";
import { agentKeys, agentProblem } from "../../../stacks/settings/userKey.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import { askOverSsh, inCheckout } from "../../hosts/overSsh.ts";
import { readSshBanner, type SshBanner } from "../../hosts/sshBanner.ts";

/** Timeout of the connection, and again of the banner. */
const BANNER_SEC = 3;
/** Timeout of all probes of a host. */
const LOOK_MS = 20_000;
/** A new connection with a short timeout: a shared one would hide login problems. */
const ownOptions = (access: HostAccess): string[] => [
  "-o",
  "ControlPath=none",
  "-o",
  `ConnectTimeout=${Math.ceil(access.jump ? 3 * bannerSec(access) : bannerSec(access))}`,
];
const bannerSec = ({ slowness = 1 }: Pick<HostAccess, "slowness">): number => BANNER_SEC * slowness;

/**
 * What a script printed on a host, and its login shell before that, or why the SSH login failed.
 */
export type SshResult = { readonly printed: string; readonly noise: string } | SshRefusal;

export interface SshRefusal {
  readonly refused: Finding;
  /** Nothing answers at the host's own address. */
  readonly isOff?: boolean;
  /** Where the login failed; undefined if other login settings would not help. */
  readonly failure?: LoginFailure;
}

export interface LoginFailure {
  /** True if the jump host failed, false if the host did. */
  readonly isJump: boolean;
  readonly user: string;
  readonly step: LoginStep;
  /** True if the server was offered every key and accepted none. */
  readonly rejectsAllKeys?: boolean;
}

const JUMP_LABEL = "jump host ";

/** Runs a script on a host, as root where its settings say so, and diagnoses a failed login. */
export async function enter(access: HostAccess, script: string): Promise<SshResult> {
  const { jump } = access;
  const refused = (jump && (await keyProblemOf(jump))) ?? (await keyProblemOf(access));
  if (refused) return { refused };
  const timeoutMs = LOOK_MS * (access.slowness ?? 1);
  try {
    const answer = await askOverSsh(access, script, { timeoutMs }, ownOptions(access));
    return { printed: textOf(answer), noise: answer.noise };
  } catch (error) {
    if (error instanceof LoginShellError) {
      // Cloud images answer a login as root with a forced command that names the right user.
      return {
        refused: ended(error),
        failure: { isJump: false, user: access.user, step: "authentication" },
      };
    }
    if (error instanceof TimeoutError) return { refused: late(access, timeoutMs) };
    const said = errorTail((error as Error).cause ?? error, 3);
    return (await unreached(access, said)) ?? (await refusal(access, said));
  }
}

const ended = ({ message }: LoginShellError): Finding =>
  problem("login-shell", message, {
    why: "all scripts run over SSH",
    fix: "on the host, remove the exit from ~/.bashrc or a similar file, or the forced command from ~/.ssh/authorized_keys",
  });

const late = ({ user, address }: HostAccess, timeoutMs: number): Finding =>
  problem("ssh", `${user}@${address} did not answer within ${timeoutMs / 1_000} s`, {
    why: "it is busy or slow, or a login script hangs",
    fix: "check its load (uptime); for a slow host set slowness in dockernet:hosts",
  });

/** ssh's errors for a connection that ended before the login. */
const NO_LOGIN =
  /connect to host|resolve hostname|kex_exchange_identification|banner exchange|Connection (closed|reset) by/;
const REJECTED = /Permission denied|Too many authentication failures/i;
const TOO_MANY_KEYS = /Too many authentication failures/i;

/**
 * Why a host or its jump host sends no SSH banner; undefined if ssh's own error explains the
 * failure. Does not reconnect after a rejected key, since OpenSSH 9.8 and newer shut out an address
 * that has failed a few times.
 */
async function unreached(access: HostAccess, said: string): Promise<SshRefusal | undefined> {
  const { jump } = access;
  if (!NO_LOGIN.test(said)) return undefined;
  if (REJECTED.test(said))
    return jump && (await refusal({ ...jump, sudo: false }, said, JUMP_LABEL));
  const first = jump ?? access;
  const banner = await readSshBanner(
    first.address,
    first.port,
    jump ? BANNER_SEC : bannerSec(access),
  );
  if (!isServer(banner)) return jump ? jumpRefusal(jump, banner) : hostRefusal(access, "", banner);
  if (!jump) return undefined;
  const there = await readBannerThrough(jump, access);
  if ("refused" in there) return there;
  return isServer(there)
    ? undefined
    : hostRefusal(access, `through jump host ${jump.address}, `, there);
}

const hostRefusal = (access: HostAccess, label: string, banner: SshBanner): SshRefusal => ({
  refused: noServer(access, label, banner),
  isOff: banner.kind === "silent" || banner.kind === "unreachable",
  failure: { isJump: false, user: access.user, step: "connection" },
});

const jumpRefusal = (jump: JumpAccess, banner: SshBanner): SshRefusal => ({
  refused: noServer(jump, JUMP_LABEL, banner),
  failure: { isJump: true, user: jump.user, step: "connection" },
});

const isServer = (banner: SshBanner): boolean =>
  banner.kind === "banner" && banner.line.startsWith("SSH-");

/** Reads a host's banner through its jump host; returns a refusal if the jump host refuses. */
async function readBannerThrough(
  jump: JumpAccess,
  access: HostAccess,
): Promise<SshBanner | SshRefusal> {
  const { address, port } = access;
  const [ssh = "", ...args] = jumpCommand(inCheckout(jump), `${address}:${port}`);
  try {
    // A server sends its banner at once, so it is printed although nothing is sent.
    const line = await run(ssh, args, { timeoutMs: 2 * bannerSec(access) * 1_000, input: "" });
    return line === ""
      ? { kind: "closed" }
      : { kind: "banner", line: line.split("\n")[0]?.trim() ?? "" };
  } catch (error) {
    const said = errorTail(error, 3);
    if (error instanceof TimeoutError || /connect failed: .*timed out/i.test(said))
      return { kind: "silent" };
    if (/connect failed: Connection refused/i.test(said)) return { kind: "refused" };
    if (/connect failed: /i.test(said)) return { kind: "unreachable" };
    if (/administratively prohibited/.test(said)) {
      const what = `jump host ${jump.address} accepts ${jump.user}, but does not forward connections`;
      const refused = problem("jump", what, {
        why: "the host is reached through it",
        fix: "allow it in its sshd_config: AllowTcpForwarding yes, and PermitOpen; then systemctl reload ssh",
      });
      return { refused };
    }
    return await refusal({ ...jump, sudo: false }, said, JUMP_LABEL);
  }
}

/** What is wrong with the key of a user: its file, or the agent that has it. */
async function keyProblemOf(host: JumpAccess | HostAccess): Promise<Finding | undefined> {
  const { address, user, keyFile } = inCheckout(host);
  if (keyFile !== undefined) return keyProblem(keyFile);
  const said = agentProblem();
  if (said === undefined) return undefined;
  return problem("ssh-key", `the ssh agent has no key for ${user}@${address}: ${said}`, {
    why: "no keyFile is set, so SSH login needs the agent at SSH_AUTH_SOCK",
    fix: "eval $(ssh-agent), then ssh-add FILE; or set keyFile",
  });
}

/** What is wrong with the file of a private key, as ssh without a terminal and Pulumi see it. */
async function keyProblem(file: string): Promise<Finding | undefined> {
  const why = "required for SSH login";
  const known = keyFileProblem(file);
  if (known) return problem("ssh-key", known.what, { why, fix: known.fix });
  return run("ssh-keygen", ["-y", "-P", "", "-f", file], { timeoutMs: 5_000 }).then(
    () => undefined,
    (error) => {
      const what = `${file} is not a private key that ssh can read: ${errorTail(error, 1)}`;
      return problem("ssh-key", what, { why, fix: "set keyFile to a private key" });
    },
  );
}

/**
 * What sshd sends in place of a banner to an address that it does not serve now; the second one
 * before 9.8.
 */
const SHUT_OUT = /^(Not allowed at this time|Exceeded MaxStartups)/;

/** `label` distinguishes the host from its jump host. */
function noServer(
  host: Pick<HostAccess, "address" | "port" | "slowness">,
  label: string,
  banner: SshBanner,
): Finding {
  const at = `${label}${host.address}:${host.port}`;
  const sec = bannerSec(host);
  const line = "line" in banner ? banner.line : "";
  if (SHUT_OUT.test(line)) {
    return problem(
      "ssh",
      `${at} refuses connections from this host for now: ${JSON.stringify(line)}`,
      {
        why: "its SSH server shuts out an address after failed logins (PerSourcePenalties), or has too many connections",
        fix: "check user and key, wait a minute, then try again; journalctl -u ssh there has the reason",
      },
    );
  }
  const [what, fix] = {
    unreachable: [`${at}: no route to host`, `ip route get ${word(host.address)}`],
    silent: [
      `${at}: connection timed out after ${sec} s`,
      "start the host, or open the port in its firewall",
    ],
    refused: [
      `${at}: connection refused`,
      "if its firewall limits the rate of logins (ufw limit), wait 30 s and run npx lab doctor; " +
        "otherwise start its SSH server: systemctl start ssh; or set the port it listens on",
    ],
    mute: [
      `${at}: connected, but no SSH banner within ${sec} s`,
      "restart its SSH server: systemctl restart ssh",
    ],
    closed: [
      `${at}: connection closed without an SSH banner`,
      "see why in its log: journalctl -u ssh",
    ],
    banner: [
      `${at} is not an SSH server: it sent ${JSON.stringify(line.slice(0, 40))}`,
      "set the port of its SSH server",
    ],
  }[banner.kind] as [string, string];
  return problem("ssh", what, { why: "all scripts run over SSH", fix });
}

/** The words of sudo and of sudo-rs. */
const ASKS_FOR_PASSWORD = /sudo(-rs)?: .*(password|askpass|terminal|interactive authentication)/i;

/** Why ssh or sudo did not run a script, from their error output. */
async function refusal(access: HostAccess, said: string, label = ""): Promise<SshRefusal> {
  const login = { isJump: label === JUMP_LABEL, user: access.user };
  if (/Host key verification failed|no matching host key type/i.test(said)) {
    return {
      refused: await wrongHostKey(access, label),
      failure: { ...login, step: "connection" },
    };
  }
  if (TOO_MANY_KEYS.test(said) && access.keyFile === undefined) {
    return { refused: tooManyKeys(access, label), failure: { ...login, step: "authentication" } };
  }
  if (REJECTED.test(said)) {
    return {
      refused: rejectedKey(access, label),
      failure: { ...login, step: "authentication", rejectsAllKeys: true },
    };
  }
  return { refused: otherRefusal(access, said, label) };
}

/** The arguments with which a user's own ssh reaches a host. */
function loginArguments({ address, user, port, jump }: HostAccess): string {
  const through = jump ? ["-o", `ProxyJump=${jump.user}@${jump.address}:${jump.port}`] : [];
  return [...through, "-p", String(port), `${user}@${address}`].map(word).join(" ");
}

function rejectedKey(access: HostAccess, label: string): Finding {
  const { address, user, keyFile } = inCheckout(access);
  const key = keyFile === undefined ? "every key of the ssh agent" : `the key ${keyFile}`;
  const option = keyFile === undefined ? "" : `-i ${word(keyFile)} `;
  const fix = `ssh-copy-id ${option}${loginArguments(access)}`;
  return problem("ssh-key", `${label}${user}@${address} rejects ${key}`, {
    why: "required for SSH login",
    fix,
  });
}

/**
 * Pulumi's command provider has no IdentitiesOnly, so only another agent or a key file limits the
 * keys that it offers.
 */
function tooManyKeys({ address, user }: HostAccess, label: string): Finding {
  const loaded = counted(agentKeys().length, "key");
  const setting = label === JUMP_LABEL ? "jump.keyFile" : "keyFile";
  return problem(
    "ssh-key",
    `${label}${user}@${address} ends the login after too many keys: the ssh agent has ${loaded}`,
    {
      why: "the agent's keys are tried in order, and sshd allows 6 attempts by default (MaxAuthTries)",
      fix: `start an agent with only the keys of these hosts: eval "$(ssh-agent)" && ssh-add FILE; or set ${setting}`,
    },
  );
}

function otherRefusal(access: HostAccess, said: string, label: string): Finding {
  const { address, user } = access;
  const wrong = (id: string, what: string, why: string, fix: string) =>
    problem(id, `${label}${what}`, { why, fix });
  if (ASKS_FOR_PASSWORD.test(said)) {
    // sudo skips a file whose name has a dot.
    const file = `/etc/sudoers.d/${user.replaceAll(".", "_")}`;
    const fix = `echo ${word(`${user} ALL=(ALL) NOPASSWD: ALL`)} | sudo tee -a ${word(file)}`;
    return wrong("sudo", `sudo asks ${user} for a password`, "scripts run without a terminal", fix);
  }
  if (/sudo.*not found/i.test(said)) {
    const fix = "apt-get install sudo, or log in as root";
    return wrong("sudo", "sudo is not installed", "the settings have sudo: true", fix);
  }
  if (/sudo|sudoers/i.test(said)) {
    return wrong("sudo", `sudo refuses ${user}: ${said}`, "the labs need root", "see sudoers(5)");
  }
  const what = `SSH login as ${user}@${address} failed: ${said}`;
  return wrong("ssh", what, "all scripts run over SSH", `ssh -v ${loginArguments(access)}`);
}

/** The fingerprint of a public key, as `ssh-keygen -l` shows it. */
export const fingerprint = (key: string): string =>
  `SHA256:${createHash("sha256")
    .update(Buffer.from(key.split(/\s+/)[1] ?? "", "base64"))
    .digest("base64")
    .replace(/=+$/, "")}`;

async function wrongHostKey(access: HostAccess, label: string): Promise<Finding> {
  const { address, hostKey } = access;
  const shown = await (access.jump ? shownToSsh(access) : shownToScan(access));
  if (shown === undefined) {
    const fix = "create one there: ssh-keygen -A, then systemctl restart ssh";
    const why = "no other kind of host key can be pinned";
    return problem("host-key", `${label}${address} has no ed25519 host key`, { why, fix });
  }
  const what = `${label}${address} shows the host key ${shown.fingerprint}, and the settings have ${fingerprint(hostKey)}`;
  const why = "the host was replaced or reinstalled, or the connection is intercepted";
  const fix = `compare it on the host (ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub), then set ${label === "" ? "" : "jump."}hostKey: ${shown.key}`;
  return problem("host-key", what, { why, fix });
}

/** A host key as a host shows it: its fingerprint, and what to set. */
interface Shown {
  readonly fingerprint: string;
  readonly key: string;
}

async function shownToScan(access: HostAccess): Promise<Shown | undefined> {
  const { address, port } = access;
  const sec = Math.ceil(bannerSec(access));
  const scan = ["-T", String(sec), "-t", "ed25519", "-p", String(port), address];
  const printed = (await runOrUndefined("ssh-keyscan", scan, { timeoutMs: 2 * sec * 1_000 })) ?? "";
  const key = printed
    .split("\n")
    .map((line) => /ssh-ed25519 \S+/.exec(line)?.[0])
    .find(Boolean);
  return key === undefined ? undefined : { fingerprint: fingerprint(key), key };
}

/** ssh-keyscan(1) cannot use a jump host, and `ssh -v` prints only the fingerprint. */
async function shownToSsh(access: HostAccess): Promise<Shown | undefined> {
  const said = await askOverSsh(access, "true", { timeoutMs: LOOK_MS * (access.slowness ?? 1) }, [
    "-v",
    ...ownOptions(access),
  ]).then(
    () => "",
    (error) => String(error.stderr ?? ""),
  );
  const found = /Server host key: ssh-ed25519 (SHA256:\S+)/.exec(said)?.[1];
  return found === undefined
    ? undefined
    : { fingerprint: found, key: "the first two words of /etc/ssh/ssh_host_ed25519_key.pub there" };
}

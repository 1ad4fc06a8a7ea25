import { createHash } from "node:crypto";
import {
  agentKeys,
  agentProblem,
  counted,
  errorTail,
  type Finding,
  jumpCommand,
  LOGIN_SHELL_FIX,
  LoginShellError,
  loginArguments,
  problem,
  quoteIfNeeded,
  run,
  ScriptError,
  sudoRefusal,
  TimeoutError,
  textOf,
} from "../../../components/internal/index.ts";
import type { HostAccess, JumpAccess } from "../../../stacks/settings/access.ts";
import { keyFileProblem } from "../../../stacks/settings/keyFile.ts";
import type { LoginStep } from "../../../stacks/settings/loginAdvice.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { askOverSsh, withAbsoluteKeyFile } from "../../hosts/overSsh.ts";
import { readSshBanner, type SshBanner } from "../../hosts/sshBanner.ts";

/** The time limit for connecting to an SSH server, and separately for receiving its banner. */
const BANNER_SEC = 3;
/** The time limit for the one script that runs all the doctor's probes on a host. */
const LOOK_MS = 20_000;
/**
 * Returns ssh options for a new connection with a short timeout. Reusing the shared connection
 * would hide problems with the SSH login.
 */
const ownOptions = (access: HostAccess): string[] => [
  "-o",
  "ControlPath=none",
  "-o",
  `ConnectTimeout=${Math.ceil(access.jump ? 3 * bannerSec(access) : bannerSec(access))}`,
];
const bannerSec = ({ slowness = 1 }: Pick<HostAccess, "slowness">): number => BANNER_SEC * slowness;

/**
 * The result of running a script over SSH, or the reason for the failure. `printed` is the script's
 * output, and `noise` is any text that the login shell printed before the script started.
 */
export type SshResult = { readonly printed: string; readonly noise: string } | SshRefusal;

export interface SshRefusal {
  readonly refused: Finding;
  /** True if nothing responds at the host's address, so the host is probably switched off. */
  readonly isOff?: boolean;
  /** The step at which the SSH login failed; undefined if other login settings would not help. */
  readonly failure?: LoginFailure;
}

export interface LoginFailure {
  /** True if the login to the jump host failed, false if the login to the target host failed. */
  readonly isJump: boolean;
  readonly user: string;
  readonly step: LoginStep;
  /** True if the SSH server was offered every key and accepted none. */
  readonly rejectsAllKeys?: boolean;
}

const JUMP_LABEL = "jump host ";

/**
 * Runs a script on a host over SSH, through sudo if the host's settings ask for sudo. If the login
 * or the script fails, returns a diagnosis instead of throwing.
 */
export async function runOrDiagnoseSsh(access: HostAccess, script: string): Promise<SshResult> {
  const { jump } = access;
  const refused = (jump && (await keyProblemOf(jump))) ?? (await keyProblemOf(access));
  if (refused) return { refused };
  const timeoutMs = LOOK_MS * (access.slowness ?? 1);
  try {
    const answer = await askOverSsh(access, script, { timeoutMs }, ownOptions(access));
    return { printed: textOf(answer), noise: answer.noise };
  } catch (error) {
    if (error instanceof LoginShellError) {
      // Cloud images respond to a root login with a forced command that names the right user and
      // exits, so treat a login shell that exits early as an authentication failure.
      return {
        refused: loginShellExited(error),
        failure: { isJump: false, user: access.user, step: "authentication" },
      };
    }
    if (error instanceof TimeoutError) return { refused: timedOut(access, timeoutMs) };
    // A script can print "Permission denied" too, which would be taken for a rejected SSH key.
    if (error instanceof ScriptError) return { refused: scriptFailed(access, error) };
    const said = errorTail((error as Error).cause ?? error, 3);
    return (await diagnoseConnection(access, said)) ?? (await refusal(access, said));
  }
}

const loginShellExited = ({ message }: LoginShellError): Finding =>
  problem("login-shell", message, {
    why: "all scripts run over SSH",
    fix: LOGIN_SHELL_FIX,
  });

const scriptFailed = ({ user, address }: HostAccess, error: ScriptError): Finding =>
  problem(
    "ssh",
    `${user}@${address} accepts the login, but a script failed: ${errorTail(error, 3)}`,
    {
      why: "the doctor reads the host's state with scripts",
      fix: "remove the cause of that error on the host, then run npx lab doctor again",
    },
  );

const timedOut = ({ user, address }: HostAccess, timeoutMs: number): Finding =>
  problem("ssh", `${user}@${address} did not answer within ${timeoutMs / 1_000} s`, {
    why: "the host is busy or slow, or a login script hangs",
    fix: "check the host's load (uptime); for a slow host set slowness in dockernet:hosts",
  });

/** Matches the errors that ssh prints when a connection fails before authentication. */
const NO_LOGIN =
  /connect to host|resolve hostname|kex_exchange_identification|banner exchange|Connection (closed|reset) by/;
const REJECTED = /Permission denied|Too many authentication failures/i;
const TOO_MANY_KEYS = /Too many authentication failures/i;

/**
 * Finds out why a host or its jump host sends no SSH banner. Returns undefined if the error output
 * of ssh already explains the failure. Never reconnects after a rejected key, because OpenSSH 9.8
 * and newer block an address after a few failed logins.
 */
async function diagnoseConnection(
  access: HostAccess,
  said: string,
): Promise<SshRefusal | undefined> {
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
  const targetBanner = await readBannerThrough(jump, access);
  if ("refused" in targetBanner) return targetBanner;
  if (isServer(targetBanner)) return undefined;
  return hostRefusal(access, `through jump host ${jump.address}, `, targetBanner);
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

/**
 * Reads a host's SSH banner through the jump host. Returns a diagnosis of the failure instead if
 * the jump host rejects the login or does not forward the connection.
 */
async function readBannerThrough(
  jump: JumpAccess,
  access: HostAccess,
): Promise<SshBanner | SshRefusal> {
  const { address, port } = access;
  const [ssh = "", ...args] = jumpCommand(withAbsoluteKeyFile(jump), `${address}:${port}`);
  try {
    // An SSH server sends its banner as soon as a client connects, so no input is needed.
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
        why: "the host can be reached only through this jump host",
        fix:
          "allow forwarding in the jump host's sshd_config: AllowTcpForwarding yes, " +
          "and PermitOpen; then systemctl reload ssh",
      });
      return { refused };
    }
    return await refusal({ ...jump, sudo: false }, said, JUMP_LABEL);
  }
}

/**
 * Returns a finding if the host's key file is unusable or, for a host without a key file, if the
 * SSH agent has no key.
 */
async function keyProblemOf(host: JumpAccess | HostAccess): Promise<Finding | undefined> {
  const { address, user, keyFile } = withAbsoluteKeyFile(host);
  if (keyFile !== undefined) return keyProblem(keyFile);
  const said = agentProblem();
  if (said === undefined) return undefined;
  return problem("ssh-key", `the ssh agent has no key for ${user}@${address}: ${said}`, {
    why: "no keyFile is set, so SSH login needs the agent at SSH_AUTH_SOCK",
    fix: "eval $(ssh-agent), then ssh-add FILE; or set keyFile",
  });
}

/** Returns a finding if Pulumi, or ssh without a terminal, cannot use a private key file. */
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
 * Matches the text that sshd sends instead of a banner when it temporarily blocks a client. OpenSSH
 * before 9.8 sends "Exceeded MaxStartups".
 */
const SHUT_OUT = /^(Not allowed at this time|Exceeded MaxStartups)/;

/**
 * Returns the finding for an address at which no SSH server responds properly. `label` is a prefix
 * for the message that tells a jump host from the target host.
 */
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
        why:
          "the SSH server shuts out an address after failed logins (PerSourcePenalties), " +
          "or has too many connections",
        fix:
          "check user and key, wait a minute, then try again; " +
          "journalctl -u ssh there has the reason",
      },
    );
  }
  const [what, fix] = {
    unreachable: [`${at}: no route to host`, `ip route get ${quoteIfNeeded(host.address)}`],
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
      "see why in the SSH server's log: journalctl -u ssh",
    ],
    banner: [
      `${at} is not an SSH server: it sent ${JSON.stringify(line.slice(0, 40))}`,
      "set the port of its SSH server",
    ],
  }[banner.kind] as [string, string];
  return problem("ssh", what, { why: "all scripts run over SSH", fix });
}

/** Diagnoses why a script did not run on a host, from the error output of ssh or sudo. */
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

function rejectedKey(access: HostAccess, label: string): Finding {
  const { address, user, keyFile } = withAbsoluteKeyFile(access);
  const key = keyFile === undefined ? "every key of the ssh agent" : `the key ${keyFile}`;
  const option = keyFile === undefined ? "" : `-i ${quoteIfNeeded(keyFile)} `;
  const fix = `ssh-copy-id ${option}${loginArguments(access)}`;
  return problem("ssh-key", `${label}${user}@${address} rejects ${key}`, {
    why: "required for SSH login",
    fix,
  });
}

/**
 * Returns the finding for an SSH agent that offers more keys than the server allows. Pulumi's
 * command provider has no IdentitiesOnly option, so the only fixes are a key file or an agent with
 * fewer keys.
 */
function tooManyKeys({ address, user }: HostAccess, label: string): Finding {
  const loaded = counted(agentKeys().length, "key");
  const setting = label === JUMP_LABEL ? "jump.keyFile" : "keyFile";
  return problem(
    "ssh-key",
    `${label}${user}@${address} ends the login after too many keys: the ssh agent has ${loaded}`,
    {
      why:
        "the agent's keys are tried in order, " +
        "and sshd allows 6 attempts by default (MaxAuthTries)",
      fix:
        `start an agent with only the keys of these hosts: ` +
        `eval "$(ssh-agent)" && ssh-add FILE; or set ${setting}`,
    },
  );
}

function otherRefusal(access: HostAccess, said: string, label: string): Finding {
  const { address, user } = access;
  const found =
    sudoRefusal(user, said) ??
    problem("ssh", `SSH to ${user}@${address} failed: ${said}`, {
      why: "all scripts run over SSH",
      fix: `test the login alone: ssh -v ${loginArguments(access)}`,
    });
  return { ...found, what: `${label}${found.what}` };
}

/** Returns the fingerprint of a public key, in the format of `ssh-keygen -l`. */
export const fingerprint = (key: string): string =>
  `SHA256:${createHash("sha256")
    .update(Buffer.from(key.split(/\s+/)[1] ?? "", "base64"))
    .digest("base64")
    .replace(/=+$/, "")}`;

async function wrongHostKey(access: HostAccess, label: string): Promise<Finding> {
  const { address, hostKey } = access;
  const shown = await (access.jump ? fingerprintFromSsh(access) : fingerprintFromKeyscan(access));
  if (shown === undefined) {
    const fix = "create a host key on the host: ssh-keygen -A, then systemctl restart ssh";
    const why = "no other kind of host key can be pinned";
    return problem("host-key", `${label}${address} has no ed25519 host key`, { why, fix });
  }
  const what =
    `${label}${address} shows the host key ${shown}, ` +
    `and the settings have ${fingerprint(hostKey)}`;
  const why = "the host was replaced or reinstalled, or the connection is intercepted";
  // The key that the server shows may be an interceptor's, so the fix does not offer that key.
  const fix =
    "read /etc/ssh/ssh_host_ed25519_key.pub on that machine's console, " +
    `and set ${label === "" ? "" : "jump."}hostKey to that key`;
  return problem("host-key", what, { why, fix });
}

async function fingerprintFromKeyscan(access: HostAccess): Promise<string | undefined> {
  const { address, port } = access;
  const sec = Math.ceil(bannerSec(access));
  const scan = ["-T", String(sec), "-t", "ed25519", "-p", String(port), address];
  const printed = (await runOrUndefined("ssh-keyscan", scan, { timeoutMs: 2 * sec * 1_000 })) ?? "";
  const key = printed
    .split("\n")
    .map((line) => /ssh-ed25519 \S+/.exec(line)?.[0])
    .find(Boolean);
  return key === undefined ? undefined : fingerprint(key);
}

/** For a host behind a jump host, which ssh-keyscan(1) cannot reach. */
async function fingerprintFromSsh(access: HostAccess): Promise<string | undefined> {
  const said = await askOverSsh(access, "true", { timeoutMs: LOOK_MS * (access.slowness ?? 1) }, [
    "-v",
    ...ownOptions(access),
  ]).then(
    () => "",
    (error) => String(error.stderr ?? ""),
  );
  return /Server host key: ssh-ed25519 (SHA256:\S+)/.exec(said)?.[1];
}

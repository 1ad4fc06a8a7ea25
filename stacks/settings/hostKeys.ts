import { spawnSync } from "node:child_process";
import { isEd25519 } from "../../components/internal/index.ts";
import { pathOf, SSH_TOOL_TIMEOUT_MS, type SshConfig } from "./sshConfig.ts";
import { fileProblem, isRegularFile } from "./userFile.ts";

const DEFAULT_PORT = 22;
/**
 * The size limit for a known_hosts file, in KiB. Even a large organization's file is only a few
 * MiB.
 */
const MOST_KNOWN_KIB = 16 * 1024;
/** Matches a known_hosts line: an optional marker, host names and an ed25519 key (see sshd(8)). */
const ENTRY = /^[ \t]*(?:(@\S+)[ \t]+)?[^\s@#]\S*[ \t]+ssh-ed25519[ \t]+(\S+)/;
const SINGLE_SPACED = /^\S+ ssh-ed25519 \S/;

/**
 * The result of searching one known_hosts file with `ssh-keygen -F`: the matching lines, and the
 * first error message if ssh-keygen could not parse the whole file.
 */
interface Search {
  readonly lines: readonly string[];
  readonly complaint: string | undefined;
}

/** The known_hosts files that are searched for a host that has no `sshConfig` setting. */
export const USUAL_FILES: SshConfig = {
  userknownhostsfile: ["~/.ssh/known_hosts"],
  globalknownhostsfile: ["/etc/ssh/ssh_known_hosts"],
};

/**
 * Returns a host's ed25519 key from the known_hosts files that the host's SSH configuration lists.
 * Like ssh, looks up the HostKeyAlias if set, otherwise the address and port, and ignores revoked
 * keys. Throws unless exactly one key is found; the error message tells the user to set `setting`.
 */
export function knownHostKey(
  config: SshConfig,
  address: string,
  port: number,
  setting: string,
): string {
  const name =
    config.hostkeyalias?.[0] ?? (port === DEFAULT_PORT ? address : `[${address}]:${port}`);
  const searches = [config.userknownhostsfile, config.globalknownhostsfile]
    .flatMap((lists = []) => lists.flatMap((list) => filesIn(config, list)))
    .map((file) => search(name, file));
  const keys = trustedKeys(searches.flatMap(({ lines }) => lines));
  if (keys.length === 1 && keys[0] !== undefined) return keys[0];
  const complaints = searches
    .map(({ complaint }) => (complaint ? ` (${JSON.stringify(complaint)})` : ""))
    .join("");
  throw new Error(
    `${setting}: expected one ed25519 host key of ${name} in known_hosts, got ${keys.length}${complaints}; read /etc/ssh/ssh_host_ed25519_key.pub on that machine, and set ${setting} to that key`,
  );
}

function trustedKeys(lines: readonly string[]): string[] {
  const entries = lines.flatMap((line) => {
    const [, marker, key = ""] = ENTRY.exec(line) ?? [];
    // Like ssh, skip a line with a malformed key.
    return isEd25519(key) ? [{ line, marker, key: `ssh-ed25519 ${key}` }] : [];
  });
  const revoked = new Set(
    entries.filter(({ marker }) => marker === "@revoked").map(({ key }) => key),
  );
  const trusted = entries.filter(({ marker, key }) => marker === undefined && !revoked.has(key));
  // ssh accepts all trusted entries, but prefer entries whose fields are separated by single
  // spaces. Earlier dockernet releases parsed only such entries, and an upgrade must not change the
  // pinned key.
  const preferred = trusted.filter(({ line }) => SINGLE_SPACED.test(line));
  return [...new Set((preferred.length > 0 ? preferred : trusted).map(({ key }) => key))];
}

function search(name: string, file: string): Search {
  const problem = fileProblem(file, MOST_KNOWN_KIB);
  if (problem !== undefined) throw new Error(`sshConfig: ${problem}`);
  // ssh lowercases a host name before hashing it, so search for the lowercase name.
  const args = ["-F", name.toLowerCase(), "-f", file];
  const { error, stdout, stderr } = spawnSync("ssh-keygen", args, {
    encoding: "utf8",
    timeout: SSH_TOOL_TIMEOUT_MS,
  });
  if (error) throw new Error(`cannot search ${file} for the host key of ${name}: ${error.message}`);
  return { lines: stdout.split("\n"), complaint: /.+/.exec(stderr)?.[0] };
}

/**
 * Returns the existing files in a space-separated list of paths from `ssh -G`. A path may itself
 * contain spaces, so every sequence of consecutive words is tried as a path.
 */
function filesIn(config: SshConfig, list: string): string[] {
  const words = list.split(" ");
  const runs = words.flatMap((_, from) =>
    words.slice(from).map((_, more) => words.slice(from, from + more + 1)),
  );
  return runs.map((run) => pathOf(config, run.join(" "))).filter(isRegularFile);
}

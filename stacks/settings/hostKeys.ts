import { spawnSync } from "node:child_process";
import { word } from "../../components/lib/util/quote.ts";
import { pathOf, SSH_MS, type SshConfig } from "./sshConfig.ts";
import { fileProblem, isRegular } from "./userFile.ts";

const DEFAULT_PORT = 22;
/** Size limit for known_hosts; a large site's file has a few MiB. */
const MOST_KNOWN_KIB = 16 * 1024;
/**
 * An optional marker, host names and an ed25519 key (sshd(8)). Like ssh, this skips a damaged key.
 */
const ENTRY =
  /^[ \t]*(?:(@\S+)[ \t]+)?[^\s@#]\S*[ \t]+ssh-ed25519[ \t]+(AAAAC3NzaC1lZDI1NTE5AAAAI[A-P][A-Za-z\d+/]{42})(?!\S)/;
const SINGLE_SPACED = /^\S+ ssh-ed25519 \S/;

/** What ssh-keygen finds in one file, and its complaint if it cannot read all of it. */
interface Search {
  readonly lines: readonly string[];
  readonly complaint: string | undefined;
}

/** The known_hosts files of a host without a configuration. */
export const USUAL_FILES: SshConfig = {
  userknownhostsfile: ["~/.ssh/known_hosts"],
  globalknownhostsfile: ["/etc/ssh/ssh_known_hosts"],
};

/**
 * The ed25519 key of a host from the known_hosts files in its configuration. Like ssh, looks up
 * HostKeyAlias, else the address with its port, and ignores revoked keys. Throws unless there is
 * exactly one; `setting` is for that message.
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
    `${setting}: expected one ed25519 host key of ${name} in known_hosts, got ${keys.length}${complaints}; set ${setting} to what ssh-keyscan -t ed25519 -p ${port} ${word(address)} shows, after verifying it on that host: cat /etc/ssh/ssh_host_ed25519_key.pub`,
  );
}

function trustedKeys(lines: readonly string[]): string[] {
  const entries = lines.flatMap((line) => {
    const [, marker, key] = ENTRY.exec(line) ?? [];
    return key === undefined ? [] : [{ line, marker, key: `ssh-ed25519 ${key}` }];
  });
  const revoked = new Set(
    entries.filter(({ marker }) => marker === "@revoked").map(({ key }) => key),
  );
  const trusted = entries.filter(({ marker, key }) => marker === undefined && !revoked.has(key));
  // ssh trusts them all. Earlier releases saw only these lines, and the key that they chose must
  // stay.
  const preferred = trusted.filter(({ line }) => SINGLE_SPACED.test(line));
  return [...new Set((preferred.length > 0 ? preferred : trusted).map(({ key }) => key))];
}

function search(name: string, file: string): Search {
  const problem = fileProblem(file, MOST_KNOWN_KIB);
  if (problem !== undefined) throw new Error(`sshConfig: ${problem}`);
  // ssh hashes names in lower case.
  const args = ["-F", name.toLowerCase(), "-f", file];
  const { error, stdout, stderr } = spawnSync("ssh-keygen", args, {
    encoding: "utf8",
    timeout: SSH_MS,
  });
  if (error) throw new Error(`cannot search ${file} for the host key of ${name}: ${error.message}`);
  return { lines: stdout.split("\n"), complaint: /.+/.exec(stderr)?.[0] };
}

/**
 * Existing files of a list that `ssh -G` prints with spaces between them. Paths may contain spaces,
 * so every run of words is tried.
 */
function filesIn(config: SshConfig, list: string): string[] {
  const words = list.split(" ");
  const runs = words.flatMap((_, from) =>
    words.slice(from).map((_, more) => words.slice(from, from + more + 1)),
  );
  return runs.map((run) => pathOf(config, run.join(" "))).filter(isRegular);
}

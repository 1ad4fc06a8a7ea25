import { type Finding, quoteIfNeeded, warning } from "../../../components/internal/index.ts";
import type { OwnHost } from "../../../stacks/settings/hosts.ts";

/**
 * Warns about each private SSH key that `up` records in the Pulumi state. A key ends up in the
 * state because Pulumi's command provider takes the key's content rather than a file path.
 */
export function judgeStoredKeys(hosts: readonly OwnHost[]): Finding[] {
  const files = hosts
    .filter(({ gone }) => !gone)
    .flatMap(({ ssh, jump }) => [ssh.keyFile, jump?.keyFile]);
  return [...new Set(files)]
    .filter((file) => file !== undefined)
    .map((file) =>
      warning("stored-key", `the private key ${file} is stored in the state, as a secret`, {
        why: "everyone who can run pulumi up on this environment can export the key",
        fix:
          `for a personal key, run ssh-add ${inShell(file)} and remove keyFile; ` +
          `for sshConfig see docs/guides/teams.md`,
      }),
    );
}

/** Quotes a file path for a shell. A leading `~/` stays unquoted, so that the shell expands it. */
const inShell = (file: string): string =>
  file.startsWith("~/") ? `~/${quoteIfNeeded(file.slice(2))}` : quoteIfNeeded(file);

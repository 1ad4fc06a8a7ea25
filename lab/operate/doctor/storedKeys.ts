import { word } from "../../../components/lib/util/quote.ts";
import type { OwnHost } from "../../../stacks/settings/hosts.ts";
import { type Finding, warning } from "../../hosts/finding.ts";

/**
 * Names each private key that an `up` writes to the state: the command provider takes a key's
 * content, not its file.
 */
export function judgeStoredKeys(hosts: readonly OwnHost[]): Finding[] {
  const files = hosts
    .filter(({ gone }) => !gone)
    .flatMap(({ ssh, jump }) => [ssh.keyFile, jump?.keyFile]);
  return [...new Set(files)]
    .filter((file) => file !== undefined)
    .map((file) =>
      warning("stored-key", `the private key ${file} is stored in the state, as a secret`, {
        why: "everyone who can run pulumi up on this environment can export it",
        fix: `for a personal key, run ssh-add ${inShell(file)} and remove keyFile; for sshConfig see docs/guides/teams.md`,
      }),
    );
}

/** A shell does not expand a quoted tilde. */
const inShell = (file: string): string =>
  file.startsWith("~/") ? `~/${word(file.slice(2))}` : word(file);

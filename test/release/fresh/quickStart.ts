import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { ORIGIN } from "./machine.ts";

/** Answers the questions that Pulumi would ask a reader at a terminal. */
const CONFIRM = "export PULUMI_SKIP_CONFIRMATIONS=true";

/**
 * Gives the shell what a reader with a plain Pulumi CLI has: the CLI on PATH, a Node.js that the
 * CLI supports, the providers, a login and a passphrase. The set-up's CLI serves as that CLI,
 * without the project's wrapper.
 */
const PLAIN_CLI = `. .dockernet/machine
root=$PWD . toolchain/commands/node.sh
export PATH="$(dirname "$DOCKERNET_PULUMI"):$DOCKERNET_PATH:$PATH"
[ -z "$DOCKERNET_HOME" ] || export PULUMI_HOME="$DOCKERNET_HOME"
export PULUMI_BACKEND_URL="file://$(mktemp -d)" PULUMI_CONFIG_PASSPHRASE=test`;

/** Returns one script with every command of the README's quick start, in the README's order. */
export function quickStartScript(): string {
  const readme = readFileSync(join(PROJECT, "README.md"), "utf8");
  const section = /^## Quick start\n(.*?)^#{2,3} /ms.exec(readme)?.[1] ?? assert.fail("no section");
  const lines = ["set -e", "exec 2>&1", CONFIRM];
  for (const [, block = ""] of section.matchAll(/^```sh\n(.*?)^```$/gms)) {
    if (/^pulumi /m.test(block)) lines.push(PLAIN_CLI);
    lines.push(block.replace("https://HOST/OWNER/dockernet.git", ORIGIN));
  }
  return lines.join("\n");
}

import {
  assignments,
  type Facts,
  readFacts,
  readScript,
  scriptOf,
} from "../../../components/internal/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { failWith, LabError } from "../errors.ts";
import { askOverSsh } from "../overSsh.ts";
import type { HostSession } from "../session.ts";
import { type EtcdKey, readKeys } from "./keys.ts";

const SCRIPT_SEC = 120;
/**
 * How many seconds a timed-out etcd script gets to exit before it is killed. The caller then waits
 * the same time again for the script's output.
 */
const GRACE_SEC = 30;
const BOUNDED = ["timeout", "-k", String(GRACE_SEC), String(SCRIPT_SEC), "sh", "-s"];
const LIMIT_MS = (SCRIPT_SEC + 2 * GRACE_SEC) * 1_000;

/**
 * Returns shell code that sets the variables, includes an etcd script and calls the script's
 * function `verb`. The function prints its results as `KEY VALUE` lines.
 */
export const etcdScriptText = (
  script: URL,
  verb: string,
  variables: Readonly<Record<string, string>>,
): string => ["set -eu", assignments(variables), readScript(script), verb].join("\n");

// An etcd script is piped to `sh -s`, so a command that reads stdin could consume the rest of the
// script. Wrapping the script in a subshell prevents that, because a shell parses a whole subshell
// before running it.
const inputOf = (...verb: Parameters<typeof etcdScriptText>): string =>
  `(\n${etcdScriptText(...verb)}\n) </dev/null`;

/**
 * Runs one function of an etcd script on a member's host and returns the `KEY VALUE` facts that the
 * function printed. Throws a LabError if the script fails.
 */
export async function etcdScript(
  { name, session }: { readonly name: string; readonly session: HostSession },
  script: URL,
  verb: string,
  variables: Readonly<Record<string, string>>,
): Promise<Facts> {
  return readFacts(
    await session
      .run(BOUNDED, LIMIT_MS, inputOf(script, verb, variables))
      .catch(failWith(`${name}: `)),
  );
}

/**
 * Runs a function of an etcd script that prints `KEY VALUE` facts, then a NUL byte, then binary
 * data. Returns the facts and the data, and throws a LabError if the script fails.
 */
export async function etcdDownload(
  name: string,
  access: HostAccess,
  ...verb: Parameters<typeof etcdScriptText>
): Promise<{ readonly facts: Facts; readonly bytes: Buffer }> {
  const timeoutMs = LIMIT_MS * (access.slowness ?? 1);
  const { bytes: sent } = await askOverSsh(access, scriptOf(BOUNDED, inputOf(...verb)), {
    timeoutMs,
  }).catch(failWith(`${name}: `));
  const end = sent.indexOf(0);
  return { facts: readFacts(sent.toString("utf8", 0, end)), bytes: sent.subarray(end + 1) };
}

/**
 * Parses the etcd keys that a script printed as the facts `PREFIX.v2` and `PREFIX.v3`. Throws a
 * LabError if either listing is invalid.
 */
export function keysIn(facts: Facts, prefix: string, host: string): EtcdKey[] {
  const keys = readKeys(facts.get(`${prefix}.v2`), facts.get(`${prefix}.v3`));
  if (!keys) throw new LabError(`etcd on ${host} did not list its keys; try again`);
  return keys;
}

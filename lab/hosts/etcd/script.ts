import { scriptOf } from "../../../components/host-script/hostShell.ts";
import { assignments, readScript } from "../../../components/host-script/scriptText.ts";
import { errorTail } from "../../../components/lib/util/run.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { LabError } from "../errors.ts";
import { type Facts, readFacts } from "../facts.ts";
import { askOverSsh } from "../overSsh.ts";
import type { HostSession } from "../session.ts";
import { type EtcdKey, readKeys } from "./keys.ts";

/** Timeout of a script, in seconds, and how much longer its answer may take. */
const SCRIPT_SEC = 120;
const GRACE_SEC = 30;
const BOUNDED = ["timeout", "-k", String(GRACE_SEC), String(SCRIPT_SEC), "sh", "-s"];
const LIMIT_MS = (SCRIPT_SEC + 2 * GRACE_SEC) * 1_000;

/**
 * Returns the text that runs a verb of a script about the etcd member of a host; it prints facts.
 */
export const etcdText = (
  script: URL,
  verb: string,
  variables: Readonly<Record<string, string>>,
): string => ["set -eu", assignments(variables), readScript(script), verb].join("\n");

// A shell reads all of a subshell before it runs it, so no command in it can swallow the rest of
// the input.
const inputOf = (...verb: Parameters<typeof etcdText>): string =>
  `(\n${etcdText(...verb)}\n) </dev/null`;

const failedOn =
  (name: string) =>
  (error: unknown): never => {
    throw new LabError(`${name}: ${errorTail(error, 3)}`);
  };

/**
 * Runs a verb of a script about the etcd member of a host; returns the printed facts. Throws a
 * LabError if it fails.
 */
export async function etcdScript(
  { name, session }: { readonly name: string; readonly session: HostSession },
  script: URL,
  verb: string,
  variables: Readonly<Record<string, string>>,
): Promise<Facts> {
  return readFacts(
    await session.run(BOUNDED, LIMIT_MS, inputOf(script, verb, variables)).catch(failedOn(name)),
  );
}

/** The same for a verb that sends bytes after its facts and a NUL. */
export async function etcdDownload(
  name: string,
  access: HostAccess,
  ...verb: Parameters<typeof etcdText>
): Promise<{ readonly facts: Facts; readonly bytes: Buffer }> {
  const timeoutMs = LIMIT_MS * (access.slowness ?? 1);
  const { bytes: sent } = await askOverSsh(access, scriptOf(BOUNDED, inputOf(...verb)), {
    timeoutMs,
  }).catch(failedOn(name));
  const end = sent.indexOf(0);
  return { facts: readFacts(sent.toString("utf8", 0, end)), bytes: sent.subarray(end + 1) };
}

/** Reads the keys that a script printed under a prefix. */
export function keysIn(facts: Facts, prefix: string, host: string): EtcdKey[] {
  const keys = readKeys(facts.get(`${prefix}.v2`), facts.get(`${prefix}.v3`));
  if (!keys) throw new LabError(`etcd on ${host} did not list its keys; try again`);
  return keys;
}

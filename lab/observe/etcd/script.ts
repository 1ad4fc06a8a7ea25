import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { assignments, readScript } from "../../../components/host-script/scriptText.ts";
import { withAttachment } from "../../../components/lib/frame.ts";
import type { HostAccess } from "../../../stacks/checks/schema.ts";
import { errorTail } from "../../../toolchain/run.ts";
import { LabError } from "../../cli/errors.ts";
import { type Facts, readFacts } from "../facts.ts";
import { scriptOf, sshShell } from "../overSsh.ts";
import type { HostSession } from "../session.ts";
import { type EtcdKey, readKeys } from "./keys.ts";

/** Timeout of a script, in seconds, and how much longer its answer may take. */
const SCRIPT_SEC = 120;
const GRACE_SEC = 30;
const BOUNDED = ["timeout", "-k", String(GRACE_SEC), String(SCRIPT_SEC), "sh", "-s"];
const LIMIT_MS = (SCRIPT_SEC + 2 * GRACE_SEC) * 1_000;

/** Returns the text that runs a verb of a script about the etcd member of a host; it prints facts. */
export const etcdText = (script: URL, verb: string, variables: Readonly<Record<string, string>>): string =>
  ["set -eu", assignments(variables), readScript(script), verb].join("\n");

// A shell reads all of a subshell before it runs it, so no command in it can swallow the rest of the input.
const inputOf = (...verb: Parameters<typeof etcdText>): string => `(\n${etcdText(...verb)}\n) </dev/null`;

/**
 * Runs a verb of a script about the etcd member of a host; returns the printed facts. Throws a LabError if it fails.
 */
export async function etcdScript(
  { name, session }: { readonly name: string; readonly session: HostSession },
  script: URL,
  verb: string,
  variables: Readonly<Record<string, string>>,
): Promise<Facts> {
  return readFacts(
    await session.run(BOUNDED, LIMIT_MS, inputOf(script, verb, variables)).catch((error) => {
      throw new LabError(`${name}: ${errorTail(error, 3)}`);
    }),
  );
}

/** The same for a verb that frames its facts, and sends bytes after them. */
export async function etcdDownload(
  name: string,
  access: HostAccess,
  ...verb: Parameters<typeof etcdText>
): Promise<{ readonly facts: Facts; readonly bytes: Buffer }> {
  const timeout = LIMIT_MS * (access.slowness ?? 1);
  const running = promisify(execFile)("ssh", sshShell(access), { encoding: "buffer", maxBuffer: 2 ** 29, timeout });
  running.child.stdin?.on("error", () => {}).end(`LC_ALL=C ${scriptOf(BOUNDED, inputOf(...verb))}\n`);
  const { stdout } = await running.catch(({ stderr = "", code, signal }) => {
    throw new LabError(
      `${name}: ${errorTail({ stderr: String(stderr), message: `ssh ended with ${code ?? signal}` }, 3)}`,
    );
  });
  const sent = withAttachment(stdout);
  if (!sent) throw new LabError(`the answer of ${name} is not whole; try again`);
  return { facts: readFacts(sent.text), bytes: sent.bytes };
}

/** Reads the keys that a script printed under a prefix. */
export function keysIn(facts: Facts, prefix: string, host: string): EtcdKey[] {
  const keys = readKeys(facts.get(`${prefix}.v2`), facts.get(`${prefix}.v3`));
  if (!keys) throw new LabError(`etcd on ${host} did not list its keys; try again`);
  return keys;
}

import * as pulumi from "@pulumi/pulumi";
import { connection, perRun } from "../lib/pulumi/sdk.ts";
import { stripControlCharacters } from "../lib/util/controlCharacters.ts";
import { errorTail } from "../lib/util/run.ts";
import type { Host, SshHost } from "../machines/host.ts";
import {
  LOCAL_SHELL,
  runScript,
  type ScriptShell,
  type SessionShell,
  textOf,
} from "../shell/hostShell.ts";
import { whenBooted } from "./boot.ts";
import { scriptLoginOf, sessionOf } from "./hostSessions.ts";

/**
 * The limit is longer than a drift probe's, so that a busy host still answers. A host that is off
 * does not cost this long, because ssh gives up earlier.
 */
const TIMEOUT_MS = 30_000;

/**
 * Runs a script that only reads on a host, from the Pulumi program, and returns the output. Returns
 * undefined under Pulumi's mocks, and in a preview if the host does not exist yet.
 */
export async function askHost(host: Host, script: string): Promise<string | Error | undefined> {
  if (!connection()) return undefined;
  if (host.kind === "local") return askIn(LOCAL_SHELL, script);
  const shell = await shellOn(host);
  if (!shell || !pulumi.runtime.isDryRun()) return shell && askIn(shell, script);
  const answers = previewed().get(shell.session) ?? new Map();
  const question = JSON.stringify([shell.sudo, script]);
  const answer = answers.get(question) ?? askIn(shell, script);
  previewed().set(shell.session, answers.set(question, answer));
  return answer;
}

/** Nothing changes during a preview, so a preview asks each question once. */
const previewed = perRun(() => new Map<object, Map<string, Promise<string | Error>>>());

/** Waits for a new VM. Returns undefined where {@link askHost} does. */
export async function shellOn(host: SshHost): Promise<SessionShell | undefined> {
  const session = sessionOf(await scriptLoginOf(host));
  if (session) await whenBooted(host);
  return session?.shell(host.sudo);
}

export function askIn(shell: ScriptShell, script: string): Promise<string | Error> {
  const timeoutMs = Math.ceil(TIMEOUT_MS * (shell.slowness ?? 1));
  return runScript(shell, script, { timeoutMs }).then(
    textOf,
    (error) => new Error(stripControlCharacters(errorTail(error, 1))),
  );
}

import * as pulumi from "@pulumi/pulumi";
import { connection, perRun } from "../../internal/pulumi/sdk.ts";
import { LOCAL_SHELL, type SessionShell, SSH_FAILED } from "../../internal/shell/hostShell.ts";
import { cached } from "../../internal/util/objects.ts";
import type { CommandFailure } from "../../internal/util/run.ts";
import type { Host, SshHost } from "../machines/host.ts";
import { askIn } from "./askIn.ts";
import { sessionOf } from "./commandLogin.ts";
import { scriptLoginOf } from "./hostSessions.ts";

/**
 * Runs a script that only reads on a host, from the Pulumi program, and returns the output. Returns
 * undefined under Pulumi's mocks, and in a preview if the host does not exist yet.
 */
export async function askHost(host: Host, script: string): Promise<string | Error | undefined> {
  if (!connection()) return undefined;
  if (host.kind === "local") return askIn(LOCAL_SHELL, script);
  const shell = await shellOn(host);
  if (!shell || !pulumi.runtime.isDryRun()) return shell && askIn(shell, script);
  const answers = cached(previewed(), shell.session, () => new Map());
  const question = JSON.stringify([shell.sudo, script]);
  const result = await cached(answers, question, () => askIn(shell, script));
  // The session decides when to log in again.
  if (result instanceof Error && (result.cause as CommandFailure).code === SSH_FAILED)
    answers.delete(question);
  return result;
}

/** Nothing changes during a preview, so a preview asks each question once. */
const previewed = perRun(() => new Map<object, Map<string, Promise<string | Error>>>());

/** Waits for a new VM. Returns undefined where {@link askHost} does. */
export async function shellOn(host: SshHost): Promise<SessionShell | undefined> {
  return sessionOf(await scriptLoginOf(host))?.shell(host.sudo);
}

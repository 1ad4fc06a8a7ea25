import { isDeepStrictEqual } from "node:util";
import { sessionOf } from "../host-access/commandLogin.ts";
import { engineLoginOf } from "../host-access/hostSessions.ts";
import type { SshHost } from "../machines/host.ts";
import { sshShell } from "../shell/hostShell.ts";
import type { EngineShell } from "../shell/providerShell.ts";
import { sshOptions } from "../shell/sshOptions.ts";
import { loginOfShell } from "../ssh-session/login.ts";
import type { Session } from "../ssh-session/session.ts";
import { sessionFor } from "../ssh-session/sessions.ts";

/**
 * Returns the session for the questions to a Docker provider's engine, if the provider uses SSH.
 * `host` is set for the provider of a `RemoteEngine`.
 */
export async function sessionOfProvider(
  shell: EngineShell,
  host: SshHost | undefined,
  environment: NodeJS.ProcessEnv,
): Promise<Session | undefined> {
  if (shell.login === undefined) return undefined;
  const login = host && (await engineLoginOf(host, environment));
  const declared = login && sshShell(login, sshOptions(login));
  // A transformation may have changed the provider's settings.
  if (isDeepStrictEqual(declared?.interpreter, shell.interpreter)) return sessionOf(login);
  return sessionFor(loginOfShell({ ...shell, environment }, "use an open connection"));
}

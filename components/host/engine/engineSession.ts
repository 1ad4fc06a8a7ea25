import { isDeepStrictEqual } from "node:util";
import { sshShell } from "../../internal/shell/hostShell.ts";
import type { EngineShell } from "../../internal/shell/providerShell.ts";
import { sshOptions } from "../../internal/shell/sshOptions.ts";
import { loginOfShell } from "../../internal/ssh/login.ts";
import type { Session } from "../../internal/ssh/session.ts";
import { sessionFor } from "../../internal/ssh/sessions.ts";
import { sessionOf } from "../access/commandLogin.ts";
import { engineLoginOf } from "../access/hostSessions.ts";
import type { SshHost } from "../machines/host.ts";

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

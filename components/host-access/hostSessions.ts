import { asRefusal, connection, valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { SshHost } from "../machines/host.ts";
import { loginOfConnection, type Surroundings } from "../machines/recordedLogin.ts";
import { withoutPrivateKey } from "../shell/sshOptions.ts";
import type { PinnedLogin } from "../ssh-session/account.ts";
import { pinnedLogin } from "../ssh-session/login.ts";
import type { Session } from "../ssh-session/session.ts";
import { sessionFor } from "../ssh-session/sessions.ts";
import { awaitsItsVm } from "./vm.ts";

// Scripts log in as the command provider does, and questions to an engine as the Docker provider
// does. Both get the same session, unless the host gives the two providers different keys.

/** Returns undefined in a preview if the host does not exist yet. */
export async function scriptLoginOf(
  host: SshHost,
  { SSH_AUTH_SOCK }: NodeJS.ProcessEnv = process.env,
): Promise<PinnedLogin | undefined> {
  const known = await valueIfKnown({ login: host.connection, jump: host.jump });
  if (!known || (await awaitsItsVm(host))) return undefined;
  const { login, jump } = known;
  const proxy = jump && { ...jump, host: jump.address };
  return loginOfConnection({ ...login, proxy }, await surroundingsOf(host, SSH_AUTH_SOCK));
}

/** Returns undefined in a preview if the host's login is not known yet. */
export async function engineLoginOf(
  host: SshHost,
  { SSH_AUTH_SOCK }: NodeJS.ProcessEnv,
): Promise<PinnedLogin | undefined> {
  const { host: address, port, user, hostKey } = host.connection;
  const jump = host.jump && withoutPrivateKey(host.jump);
  const known = await valueIfKnown({ address, port, user, hostKey, keyFile: host.keyFile, jump });
  if (!known) return undefined;
  const surroundings = await surroundingsOf(host, SSH_AUTH_SOCK);
  return { ...known, port: known.port ?? 22, user: known.user ?? "root", ...surroundings };
}

const surroundingsOf = async (
  { slowness, resource }: SshHost,
  agentSocket: string | undefined,
): Promise<Surroundings> => ({
  agentSocket,
  slowness: (await valueIfKnown(slowness)) ?? 1,
  vmId: await valueIfKnown(resource?.id),
});

/** Returns undefined for an unknown login, and under Pulumi's mocks. Refuses a malformed login. */
export function sessionOf(login: PinnedLogin | undefined): Session | undefined {
  if (!login || !connection()) return undefined;
  try {
    return sessionFor(pinnedLogin(login));
  } catch (error) {
    throw asRefusal(error);
  }
}

import { asRefusal, connection, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { PinnedLogin } from "../../internal/ssh/account.ts";
import { pinnedLogin } from "../../internal/ssh/login.ts";
import type { Session } from "../../internal/ssh/session.ts";
import { sessionFor } from "../../internal/ssh/sessions.ts";
import type { SshHost } from "../machines/host.ts";
import { loginOfConnection, type Surroundings } from "../machines/recordedLogin.ts";

/** Returns the login that the command provider has for a host, if a preview knows that login. */
export async function commandLoginOf(
  host: SshHost,
  vmSerial: string | undefined,
  { SSH_AUTH_SOCK }: NodeJS.ProcessEnv = process.env,
): Promise<PinnedLogin | undefined> {
  const known = await valueIfKnown({ login: host.connection, jump: host.jump });
  if (!known) return undefined;
  const { login, jump } = known;
  const proxy = jump && { ...jump, host: jump.address };
  return loginOfConnection(
    { ...login, proxy },
    await surroundingsOf(host, vmSerial, SSH_AUTH_SOCK),
  );
}

export const surroundingsOf = async (
  { slowness }: SshHost,
  vmSerial: string | undefined,
  agentSocket: string | undefined,
): Promise<Surroundings> => ({
  agentSocket,
  slowness: (await valueIfKnown(slowness)) ?? 1,
  vmSerial,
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

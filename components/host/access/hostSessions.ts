import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { withoutPrivateKey } from "../../internal/shell/sshOptions.ts";
import type { PinnedLogin } from "../../internal/ssh/account.ts";
import type { SshHost } from "../machines/host.ts";
import { commandLoginOf, surroundingsOf } from "./commandLogin.ts";
import { refuseDamagedKeys } from "./damagedKeys.ts";
import { identifyVm } from "./serials/identify.ts";
import { awaitsItsVm } from "./vm.ts";

// Scripts log in as the command provider does, and questions to an engine as the Docker provider
// does. Both get the same session, unless the host gives the two providers different keys. The
// login to a new VM resolves once that VM has booted.

/** Returns undefined in a preview if the host does not exist yet. */
export async function scriptLoginOf(
  host: SshHost,
  environment?: NodeJS.ProcessEnv,
): Promise<PinnedLogin | undefined> {
  const [vm] = await Promise.all([identifyVm(host), refuseDamagedKeys(host)]);
  return (await awaitsItsVm(host)) ? undefined : commandLoginOf(host, vm?.serial, environment);
}

/** Returns undefined in a preview if the host's login is not known yet. */
export async function engineLoginOf(
  host: SshHost,
  { SSH_AUTH_SOCK }: NodeJS.ProcessEnv,
): Promise<PinnedLogin | undefined> {
  const [vm] = await Promise.all([identifyVm(host), refuseDamagedKeys(host)]);
  const { host: address, port, user, hostKey } = host.connection;
  const jump = host.jump && withoutPrivateKey(host.jump);
  const known = await valueIfKnown({ address, port, user, hostKey, keyFile: host.keyFile, jump });
  if (!known) return undefined;
  const surroundings = await surroundingsOf(host, vm?.serial, SSH_AUTH_SOCK);
  return { ...known, port: known.port ?? 22, user: known.user ?? "root", ...surroundings };
}

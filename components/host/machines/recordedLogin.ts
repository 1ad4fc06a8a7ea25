import type { PinnedLogin } from "../../internal/ssh/account.ts";
import { VmRecord } from "../../internal/state/records/vm.ts";
import type { Login, ScriptRun } from "../../internal/state/scriptRun.ts";

export type Surroundings = Pick<PinnedLogin, "agentSocket" | "slowness" | "vmSerial">;

/** Translates a connection of the command provider. */
export function loginOfConnection(login: Login, surroundings: Surroundings): PinnedLogin {
  const accountOf = ({ host, port = 22, user = "root", hostKey, privateKey }: Login) => ({
    address: host,
    port,
    user,
    hostKey,
    privateKey,
  });
  return {
    ...accountOf(login),
    ...surroundings,
    jump: login.proxy && accountOf(login.proxy),
    passphrase: login.privateKeyPassword,
    password: login.password,
    agentSocket: login.agentSocketPath ?? surroundings.agentSocket,
  };
}

export function recordedLoginOf(run: ScriptRun, slowness = 1): PinnedLogin | undefined {
  const { connection: login } = run;
  const vmSerial = VmRecord.read(run)?.serial;
  const agentSocket = process.env.SSH_AUTH_SOCK;
  return login && loginOfConnection(login, { agentSocket, slowness, vmSerial });
}

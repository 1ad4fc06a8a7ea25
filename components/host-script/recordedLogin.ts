import type { PinnedLogin } from "../ssh-session/account.ts";
import type { LastRun, Login } from "./lastRun.ts";
import { parseAssignments } from "./scriptText.ts";

export type Surroundings = Pick<PinnedLogin, "agentSocket" | "slowness" | "vmId">;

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

/** Returns the login of a script's last run. */
export function recordedLoginOf(
  { connection: login, stdin = "" }: Pick<LastRun, "connection" | "stdin">,
  slowness = 1,
): PinnedLogin | undefined {
  const vmId = parseAssignments(stdin).MACHINE;
  const agentSocket = process.env.SSH_AUTH_SOCK;
  return login && loginOfConnection(login, { agentSocket, slowness, vmId });
}

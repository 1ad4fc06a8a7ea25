import type * as pulumi from "@pulumi/pulumi";
import { parseAssignments } from "../../internal/shell/scriptText.ts";
import type { PinnedLogin } from "../../internal/ssh/account.ts";
import type { PinnedConnection } from "./host.ts";
import { serialIn } from "./vmVariables.ts";

/** An SSH connection as recorded in the Pulumi state, with plain values instead of outputs. */
export type Login = pulumi.Unwrap<PinnedConnection> & {
  readonly proxy?: pulumi.Unwrap<PinnedConnection>;
};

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

/** Returns the login of a script's last run. */
export function recordedLoginOf(
  { connection: login, stdin = "" }: { readonly connection?: Login; readonly stdin?: string },
  slowness = 1,
): PinnedLogin | undefined {
  const vmSerial = serialIn(parseAssignments(stdin));
  const agentSocket = process.env.SSH_AUTH_SOCK;
  return login && loginOfConnection(login, { agentSocket, slowness, vmSerial });
}

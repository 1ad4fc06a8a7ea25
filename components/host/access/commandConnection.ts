import type { types } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { refusal } from "../../internal/pulumi/sdk.ts";
import { loginProblem } from "../../internal/shell/sshOptions.ts";
import type { JumpHost, PinnedConnection, SshHost } from "../machines/host.ts";
import { dialLimits } from "./dialLimits.ts";

export const REMOTE_INPUTS = [
  "addPreviousOutputInEnv",
  "connection",
  "create",
  "delete",
  "environment",
  "logging",
  "stdin",
  "triggers",
  "update",
];

/** Returns the input `connection` of a `remote.Command` that runs on the host. */
export const commandConnection = (host: SshHost): types.input.remote.ConnectionArgs => ({
  ...dialLimits(host.bootSec),
  ...pinned(host.connection),
  ...(host.jump && { proxy: proxy(host.jump) }),
});

/**
 * Returns the SSH connection with a host key that resolves only after the address, user, port and
 * key have been validated, so that invalid values fail before any connection is opened. The host
 * key must be ed25519: for RSA keys the command provider offers SHA-1, which servers reject.
 */
const pinned = <T extends Pick<PinnedConnection, "host" | "user" | "port" | "hostKey">>(
  connection: T,
): T => {
  const { host: address, user, port, hostKey } = connection;
  const valid = pulumi.output({ address, user, port, hostKey }).apply((known) => {
    const problem = loginProblem(known);
    if (problem) throw refusal(problem);
    return known.hostKey;
  });
  return { ...connection, hostKey: valid };
};

/** Converts a jump host to the command provider's format, assuming that it has already booted. */
const proxy = ({ address, user, port, hostKey, privateKey }: JumpHost) =>
  pinned({
    ...dialLimits(),
    host: address,
    user,
    port,
    hostKey,
    ...(privateKey !== undefined && { privateKey }),
  });

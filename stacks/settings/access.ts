import * as z from "zod";

/** The fields of an SSH login: the server's address and port, the user, and the pinned host key. */
const access = {
  address: z.string(),
  port: z.int(),
  user: z.string(),
  /** The path of the private key. If omitted, the SSH agent at SSH_AUTH_SOCK is used. */
  keyFile: z.string().optional(),
  hostKey: z.string(),
};

/** The SSH login that the `lab` command uses for a jump host. */
export const JumpAccess = z.strictObject(access);
export type JumpAccess = z.infer<typeof JumpAccess>;

/** The SSH login that the `lab` command uses for a host. */
export const HostAccess = z.strictObject({
  ...access,
  /**
   * The SSH address under which dockernet first recorded the host, which remains the host's id
   * after an address change. Set only if the address has changed.
   */
  identity: z.string().optional(),
  /** The jump host to connect through. If omitted, SSH connects directly to the host. */
  jump: JumpAccess.optional(),
  sudo: z.boolean(),
  /** The multiplier for timeouts on this host. Defaults to 1. */
  slowness: z.number().min(1).optional(),
});
export type HostAccess = z.infer<typeof HostAccess>;

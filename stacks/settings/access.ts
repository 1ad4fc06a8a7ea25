import * as z from "zod";

/** An SSH server, its pinned host key, and the login. */
const access = {
  address: z.string(),
  port: z.int(),
  user: z.string(),
  /** If omitted, the ssh agent at SSH_AUTH_SOCK is used. */
  keyFile: z.string().optional(),
  hostKey: z.string(),
};

/** How the lab command logs in to a jump host. */
export const JumpAccess = z.strictObject(access);
export type JumpAccess = z.infer<typeof JumpAccess>;

/** How the lab command logs in to a host. */
export const HostAccess = z.strictObject({
  ...access,
  /** The host's original address, if it has changed. */
  identity: z.string().optional(),
  /** If omitted, the connection is direct. */
  jump: JumpAccess.optional(),
  sudo: z.boolean(),
  /** Multiplier for timeouts; 1 by default. */
  slowness: z.number().min(1).optional(),
});
export type HostAccess = z.infer<typeof HostAccess>;

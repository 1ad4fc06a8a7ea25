import type { types } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";

/** The host of a script: the host that runs Pulumi, or a host reached over SSH. */
export type Host = { readonly kind: "local" } | SshHost;

/** A host reached over SSH: a practice node, or one of the user's own. */
export interface SshHost {
  /** Selects SSH. */
  readonly kind: "ssh";
  /**
   * Name used in messages; the provider's own errors about keys do not name the host.
   * @default - none: messages name only the resource
   */
  readonly name?: string;
  /** SSH connection. Fails after 1 s if the connection is refused, after 16 s without an answer. */
  readonly connection: PinnedConnection;
  /**
   * Stable id for a machine whose address may change: its first address, or any fixed string.
   * @default - the address: a new address means a new machine, and everything is deleted from the
   * old one first
   */
  readonly identity?: string;
  /**
   * Path of a file with the connection's private key, for programs that only read keys from files.
   * @default - none: they use the SSH agent at SSH_AUTH_SOCK, as the provider does for a connection
   * without `privateKey`
   */
  readonly keyFile?: pulumi.Input<string>;
  /**
   * The jump host to connect through (ProxyJump in ssh_config(5)).
   * @default - none: direct connection
   */
  readonly jump?: JumpHost;
  /**
   * Whether scripts run as root through `sudo`, which must not require a password (`NOPASSWD` in
   * sudoers(5)).
   * @default false
   */
  readonly sudo?: boolean;
  /**
   * Time to wait for a host that is starting and refuses connections, in seconds.
   * @default 1
   */
  readonly bootSec?: number;
  /**
   * Factor for the time limits of programs that probe the host.
   * @default 1
   */
  readonly slowness?: pulumi.Input<number>;
  /**
   * The resource that creates the host, if Pulumi does. If it is replaced, `up` runs again on the
   * new host; if it is deleted, `down` does not run on it. Scripts get its id in the variable
   * MACHINE.
   * @default - none: the host exists independently of Pulumi
   */
  readonly resource?: pulumi.CustomResource;
  /**
   * The resource that holds the data of the host's engine, if that is separate from `resource`:
   * containers on the engine survive the host's replacement with it, and are recreated when it is
   * replaced.
   * @default - none: the engine's data is part of the host
   */
  readonly storage?: pulumi.CustomResource;
  /**
   * Id of the disk with what scripts have stored on the host, if it outlives `resource`: an etcd
   * member comes back with its data.
   * @default - the id of `resource`
   */
  readonly disk?: pulumi.Input<string>;
  /**
   * Whether the host no longer exists: no connection is opened, and its resources can be deleted
   * from the state. Run an `up` with this setting before the destroy.
   * @default false
   */
  readonly gone?: boolean;
}

/**
 * A jump host, or bastion, that forwards connections (ProxyJump in ssh_config(5)). It is verified
 * by its host key.
 */
export interface JumpHost {
  /** IP address or DNS name at which this host reaches it. */
  readonly address: pulumi.Input<string>;
  /** User to log in as. */
  readonly user: pulumi.Input<string>;
  /** TCP port of its SSH server. */
  readonly port: pulumi.Input<number>;
  /**
   * Its ed25519 host key, as printed by `ssh-keyscan -t ed25519` without the host:
   * `ssh-ed25519 AAAA…`.
   */
  readonly hostKey: pulumi.Input<string>;
  /**
   * The user's private key.
   * @default - none: the SSH agent at SSH_AUTH_SOCK has it
   */
  readonly privateKey?: pulumi.Input<string>;
  /**
   * Path of a file with that key, for programs that only read keys from files.
   * @default - none: they use the SSH agent
   */
  readonly keyFile?: pulumi.Input<string>;
}

/**
 * Address, user and key of a host, with its required ed25519 host key. Without a `privateKey` the
 * provider uses the SSH agent at SSH_AUTH_SOCK.
 */
export type PinnedConnection = Omit<types.input.remote.ConnectionArgs, "proxy"> & {
  /**
   * Its ed25519 host key, as printed by `ssh-keyscan -t ed25519` without the host:
   * `ssh-ed25519 AAAA…`.
   */
  readonly hostKey: pulumi.Input<string>;
};

export const isGone = (host: Host): boolean => host.kind === "ssh" && host.gone === true;

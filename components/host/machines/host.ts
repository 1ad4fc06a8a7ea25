import type { types } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";

/** Where a script runs: on the workstation that runs Pulumi, or on a host reached over SSH. */
export type Host = { readonly kind: "local" } | SshHost;

/** A host reached over SSH: a practice node, or a machine that the user provides. */
export interface SshHost {
  /** Marks the host as reached over SSH. */
  readonly kind: "ssh";
  /**
   * The host's name in messages. The command provider's errors about SSH keys do not name the host.
   * @default - none: messages name only the resource
   */
  readonly name?: string;
  /**
   * The SSH connection to the host. Connecting fails after 1 s if the host refuses the connection,
   * or after 16 s if the host does not respond.
   */
  readonly connection: PinnedConnection;
  /**
   * The IPv4 address at which the other `hosts` of a cluster reach this host, such as the private
   * address of a cloud VM.
   * @default - the address of `connection`
   */
  readonly privateAddress?: pulumi.Input<string>;
  /**
   * A stable id for a machine whose address may change. Use any fixed string for a new host, and
   * the machine's first address for a host that is already deployed. A VM that the program creates
   * needs `resource` instead.
   * @default - the address: a new address means a new machine, and everything is deleted from the
   * old machine first. A new address with the same host key is refused
   */
  readonly identity?: string;
  /**
   * Path of a file with the connection's private key, for programs such as ssh that only read keys
   * from files.
   * @default - none: these programs use the SSH agent at SSH_AUTH_SOCK, as the command provider
   * does for a connection without `privateKey`
   */
  readonly keyFile?: pulumi.Input<string>;
  /**
   * The jump host to connect through (ProxyJump in ssh_config(5)).
   * @default - none: direct connection
   */
  readonly jump?: JumpHost;
  /**
   * True to run scripts as root through `sudo`. `sudo` must not require a password (`NOPASSWD` in
   * sudoers(5)).
   * @default false
   */
  readonly sudo?: boolean;
  /**
   * How long to keep retrying while the host is booting and refuses connections, in seconds.
   * @default - 300 for a new machine of `resource`, and otherwise 1
   */
  readonly bootSec?: number;
  /**
   * Multiplier for the time limits of programs that probe the host. Raise it for a slow host.
   * @default 1
   */
  readonly slowness?: pulumi.Input<number>;
  /**
   * The Pulumi resource that creates the host, if Pulumi manages the host
   * (docs/guides/vms-in-program.md). Scripts get the resource's id in the variable MACHINE. When
   * the resource is replaced, even under the same id, each script's `up` runs again on the new
   * machine. A script's `down` is skipped on a machine that Pulumi deletes.
   * @default - none: the host exists independently of Pulumi
   */
  readonly resource?: pulumi.CustomResource;
  /**
   * The Pulumi resource that holds the data of the host's Docker engine, if the data is separate
   * from `resource`. Containers on the engine then survive a replacement of the host, and are
   * recreated when the storage is replaced. A script's `down` is skipped if Pulumi deletes the
   * storage.
   * @default - none: the engine's data is part of the host
   */
  readonly storage?: pulumi.CustomResource;
  /**
   * Id of the disk on which scripts store their data, if that disk outlives `resource`. An etcd
   * member on a replaced host then comes back with its data. Give an id that the cloud never gives
   * to another disk.
   * @default - none: the data ends with `resource`
   */
  readonly disk?: pulumi.Input<string>;
  /**
   * True if the host no longer exists. No connection is opened, and the host's scripts can be
   * deleted from the Pulumi state. Run `pulumi up` with this setting before `pulumi destroy`. A
   * host with containers needs `dockernet recover --lost` instead.
   * @default false
   */
  readonly gone?: boolean;
}

/**
 * A jump host, or bastion, that forwards SSH connections (ProxyJump in ssh_config(5)). The jump
 * host is verified by its host key.
 */
export interface JumpHost {
  /** IP address or DNS name at which the workstation reaches the jump host. */
  readonly address: pulumi.Input<string>;
  /** User to log in as on the jump host. */
  readonly user: pulumi.Input<string>;
  /** TCP port of the jump host's SSH server. */
  readonly port: pulumi.Input<number>;
  /**
   * The jump host's ed25519 host key, as in `/etc/ssh/ssh_host_ed25519_key.pub` on that machine:
   * `ssh-ed25519 AAAA…`.
   */
  readonly hostKey: pulumi.Input<string>;
  /**
   * The private key for logging in to the jump host.
   * @default - none: the key comes from the SSH agent at SSH_AUTH_SOCK
   */
  readonly privateKey?: pulumi.Input<string>;
  /**
   * Path of a file with the private key for the jump host, for programs such as ssh that only read
   * keys from files.
   * @default - none: these programs use the SSH agent
   */
  readonly keyFile?: pulumi.Input<string>;
}

/**
 * An SSH connection: the host's address, the user and the private key, plus a required ed25519 host
 * key. Without a `privateKey`, the command provider uses the SSH agent at SSH_AUTH_SOCK.
 */
export type PinnedConnection = Omit<types.input.remote.ConnectionArgs, "proxy"> & {
  /**
   * The host's ed25519 host key, as in `/etc/ssh/ssh_host_ed25519_key.pub` on that machine:
   * `ssh-ed25519 AAAA…`.
   */
  readonly hostKey: pulumi.Input<string>;
};

export const isGone = (host: Host): boolean => host.kind === "ssh" && host.gone === true;

/** Returns the Pulumi resource that creates a host, or undefined if the host exists without Pulumi. */
export const vmOf = (host: Host | undefined): pulumi.CustomResource | undefined =>
  host?.kind === "ssh" ? host.resource : undefined;

const trusted = new WeakSet<pulumi.CustomResource>();

/** Declares that a resource of ours needs no steps for a serial, because its id can be trusted. */
export function trustIdOf(resource: pulumi.CustomResource): void {
  trusted.add(resource);
}

export const hasTrustedId = (resource: pulumi.CustomResource): boolean => trusted.has(resource);

export const clusterAddressOf = (host: SshHost): pulumi.Input<string> =>
  host.privateAddress ?? host.connection.host;

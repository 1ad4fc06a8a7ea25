import type { Container } from "./containers.ts";
import type { Network } from "./networks.ts";

/**
 * Whether a command succeeded, and the command's output. After a failure, the output includes
 * stderr.
 */
export interface CommandOutcome {
  readonly ok: boolean;
  readonly text: string;
}

/**
 * Runs commands on one host and lists the objects of the host's Docker engine. Containers and
 * networks are queried once and cached, so a session is a snapshot.
 */
export interface HostSession {
  /**
   * Runs a command and returns its output, or undefined if the command failed. `signal` aborts the
   * command immediately.
   */
  readonly runOrUndefined: (
    command: readonly string[],
    signal?: AbortSignal,
  ) => Promise<string | undefined>;
  /**
   * Runs a read-only command once per session and returns the cached output, or undefined if the
   * command failed.
   */
  readonly readOrUndefined: (command: readonly string[]) => Promise<string | undefined>;
  /**
   * Runs a command and returns whether the command succeeded, together with its output even after a
   * failure.
   */
  readonly outcome: (command: readonly string[], signal?: AbortSignal) => Promise<CommandOutcome>;
  /**
   * Runs a command and returns its output. Throws if the command fails or exceeds `timeoutMs`
   * (default: 10 seconds). Pass sensitive data through `input` (stdin), because every user on the
   * host can see a command's arguments.
   */
  readonly run: (command: readonly string[], timeoutMs?: number, input?: string) => Promise<string>;
  /** True if the session's host is the local machine, and false if the host is reached over SSH. */
  readonly local: boolean;
  /** The address of the SSH login; undefined if the session does not use SSH. */
  readonly sshAddress?: string | undefined;
  /** True for a login over SSH that is not root, and may not use sudo without a password. */
  readonly isUnprivileged?: boolean;
  readonly containers: () => Promise<ReadonlyMap<string, Container>>;
  readonly networks: () => Promise<ReadonlyMap<string, Network>>;
}

/**
 * Returns the session for a host of the environment by name, or the session for the local machine
 * if the name is undefined.
 */
export type HostSessions = (name: string | undefined) => HostSession;

/** A host of an environment, with the session that is used to inspect the host. */
export interface ObservedHost {
  readonly name: string;
  /** The host's name in the environment's settings, or undefined for the local machine. */
  readonly on: string | undefined;
  readonly session: HostSession;
}

import type { Container } from "./containers.ts";
import type { Network } from "./networks.ts";

/** Output of a command, including its errors if it failed, and whether it succeeded. */
export interface CommandOutcome {
  readonly ok: boolean;
  readonly text: string;
}

/** A snapshot of a host and its Docker engine. The engine's objects are queried once and cached. */
export interface HostSession {
  /** Returns the output of a command; undefined if it failed. The signal aborts it at once. */
  readonly runOrUndefined: (
    command: readonly string[],
    signal?: AbortSignal,
  ) => Promise<string | undefined>;
  /** Same as `runOrUndefined`, for a read-only command: runs it once and caches its output. */
  readonly readOrUndefined: (command: readonly string[]) => Promise<string | undefined>;
  /** Same as `runOrUndefined`, but also returns the output of a failed command. */
  readonly outcome: (command: readonly string[], signal?: AbortSignal) => Promise<CommandOutcome>;
  /**
   * Returns the output of a command; throws if it fails or takes longer than `timeoutMs`, by
   * default 10 seconds. Every user of the host sees its arguments, so data is its standard input.
   */
  readonly run: (command: readonly string[], timeoutMs?: number, input?: string) => Promise<string>;
  /** Whether it is the host that runs this command. */
  readonly local: boolean;
  readonly containers: () => Promise<ReadonlyMap<string, Container>>;
  readonly networks: () => Promise<ReadonlyMap<string, Network>>;
}

/** Finds a host of the environment by name; without a name, the host that runs this command. */
export type HostSessions = (name: string | undefined) => HostSession;

/** A host of an environment. */
export interface ObservedHost {
  readonly name: string;
  /** Name in the settings; undefined for the host that runs this command. */
  readonly on: string | undefined;
  readonly session: HostSession;
}
